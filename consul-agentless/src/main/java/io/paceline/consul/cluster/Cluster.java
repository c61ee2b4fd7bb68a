package io.paceline.consul.cluster;

import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.local.ManagedRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The view of the gossip cluster that merging, registering and reaping need. {@code
 * GossipCluster.of(node)} provides it. Thread-safe; no method blocks.
 */
public interface Cluster {
  /** Returns the name of the local member. */
  String localName();

  /** Returns all known members, including the local one. */
  List<ClusterMember> members();

  /** Returns the member with the given name, if it is known. */
  Optional<ClusterMember> member(String name);

  /** Calls the listener on the executor: first with each alive member, then with each change. */
  Subscription listen(Consumer<ClusterMember> listener, Executor executor);

  /** Returns the catalog of all members' services. */
  CatalogFront catalog();

  /** Returns the registry of the local member's services. */
  ManagedRegistry registry();
}
