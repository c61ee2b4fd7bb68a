package io.paceline.consul.cluster;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.registry.ServiceRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The gossip cluster beside Consul, as far as merging, registering and reaping need it. {@code
 * GossipCluster.of(node)} provides it. Thread-safe; no method blocks.
 */
public interface Cluster {
  /** The name of the local member. */
  String localName();

  /** All known members, the local one included. */
  List<ClusterMember> members();

  /** The member of this name, if it is known. */
  Optional<ClusterMember> member(String name);

  /**
   * The listener gets each alive member, then each member that changes, in order and on the
   * executor.
   */
  Subscription listen(Consumer<ClusterMember> listener, Executor executor);

  /** The services of all members. */
  ServiceCatalog catalog();

  /** The services of the local member. */
  ServiceRegistry registry();
}
