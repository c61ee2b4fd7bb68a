package io.paceline.gossip.node;

import io.paceline.catalog.source.RemoteCatalogs;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.storage.NodeStore;
import io.paceline.gossip.transport.NettyDriver;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A node's links to other datacenters, implemented by the {@code wan} module. The node binds,
 * starts and closes them together with its own sockets. The default implementations behave as if
 * there were no links.
 */
public interface DatacenterLinks {
  /** A no-op implementation for nodes that are not linked to other datacenters. */
  DatacenterLinks NONE = new DatacenterLinks() {};

  /**
   * The components that a node shares with its links, giving them access to its keys, threads,
   * state and data directory.
   */
  record NodeParts(NettyDriver driver, NodeEvents events, NodeStore store) {}

  /** Returns the services imported from other datacenters. May be called before {@link #bind}. */
  default RemoteCatalogs catalogs() {
    return RemoteCatalogs.NONE;
  }

  /** Binds the WAN port. Called once, after the gossip ports are bound and before gossip starts. */
  default void bind(String datacenter, NodeParts node) throws IOException {}

  /** Returns the member tags that advertise these links. Available once the links are bound. */
  default Map<String, String> tags() {
    return Map.of();
  }

  /** Starts the links when the node starts to gossip. */
  default void start() {}

  /** Rebinds the WAN port to {@code next} if it is currently bound to {@code lost}. */
  default void onAddressReplaced(InetAddress lost, InetAddress next) throws IOException {}

  /** Returns the links' metrics, which the node appends to its own. */
  default CompletableFuture<List<Metric>> metrics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Closes the links, whether or not they were bound. Idempotent. */
  default void close() {}
}
