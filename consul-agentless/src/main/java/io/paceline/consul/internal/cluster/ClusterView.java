package io.paceline.consul.internal.cluster;

import io.paceline.catalog.Subscription;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A view of the gossip cluster, used for registration and reaping. Obtain one from {@code
 * GossipCluster.of(node)}. Thread-safe; no method blocks.
 */
public interface ClusterView {
  /** Returns the name of the local member. */
  String localName();

  /** Returns all known members, including the local one. */
  List<ClusterMember> members();

  /** Returns the member with the given name, if it is known. */
  Optional<ClusterMember> member(String name);

  /**
   * Registers a listener that runs on the given executor. It is called once for each live member,
   * and then whenever a member changes.
   */
  Subscription listen(Consumer<ClusterMember> listener, Executor executor);

  /** Returns whether no peer has answered the local member's latest probe. */
  boolean seemsIsolated();

  /** Returns the catalog of all members' services. */
  DefaultServiceCatalog catalog();

  /** Returns the registry of the local member's services. */
  ManagedRegistry registry();
}
