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
 * starts and closes them together with its own sockets. The default methods describe a node without
 * links.
 */
public interface DatacenterLinks {
  /** The links of a node that sees only its own datacenter. */
  DatacenterLinks NONE = new DatacenterLinks() {};

  /** The parts of a node that its links share: keys and threads, state, and the data directory. */
  record NodeParts(NettyDriver driver, NodeEvents events, NodeStore store) {}

  /** Returns the imported services. It may be called before {@link #bind}. */
  default RemoteCatalogs catalogs() {
    return RemoteCatalogs.NONE;
  }

  /**
   * Binds the links' port. It is called once, after the gossip ports are bound and before gossip
   * starts.
   */
  default void bind(String datacenter, NodeParts node) throws IOException {}

  /** Returns the tags that the member announces for its links, once the links are bound. */
  default Map<String, String> tags() {
    return Map.of();
  }

  /** Starts the links when the node starts to gossip. */
  default void start() {}

  /** Rebinds the WAN port if it is bound to the address that this host has lost. */
  default void onAddressReplaced(InetAddress lost, InetAddress next) throws IOException {}

  /** Returns the links' metrics, which the node appends to its own. */
  default CompletableFuture<List<Metric>> metrics() {
    return CompletableFuture.completedFuture(List.of());
  }

  /** Closes the links, whether or not they were bound. Idempotent. */
  default void close() {}
}
