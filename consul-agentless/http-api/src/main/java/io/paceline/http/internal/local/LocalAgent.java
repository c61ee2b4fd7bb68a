package io.paceline.http.internal.local;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The local agent's state, shared by all endpoints. Thread-safe.
 *
 * @param name the local node's name
 * @param datacenter the local node's datacenter
 * @param services the catalog used to serve reads
 * @param registry the local registry, which handles all registration changes
 * @param gossip the local gossip node, if the agent is a cluster member
 * @param roundTripsFrom looks up the round-trip times from a given node
 * @param poolDatacenters an index of the datacenters in the catalog
 */
public record LocalAgent(
    String name,
    String datacenter,
    DefaultServiceCatalog services,
    ManagedRegistry registry,
    Optional<DefaultGossipNode> gossip,
    Function<String, RoundTrips> roundTripsFrom,
    PoolDatacenters poolDatacenters) {

  /** Returns the current state of {@link #services}. */
  public CatalogSnapshot catalog() {
    return services.snapshot();
  }

  /** Returns the members sorted by name, or an empty list if gossip is disabled. */
  public List<Member> members() {
    return gossip.isPresent() ? gossip.get().serfMembers() : List.of();
  }

  /**
   * Runs the listener whenever the catalog or this node's registrations change, while it is needed.
   */
  public void watchWhile(BooleanSupplier isNeeded, Runnable listener) {
    Stream.concat(Stream.of(services), gossip.stream().map(DefaultGossipNode::catalog))
        .distinct() // without Consul, they are the same catalog
        .forEach(
            catalog ->
                catalog.watchLoadedWhile(isNeeded, _ -> listener.run(), SharedThreads.EXECUTOR));
  }

  /** Returns the nodes owned by Paceline agents. With gossip, Consul-only nodes are excluded. */
  public CatalogSnapshot ownedNodes() {
    return gossip.isPresent() ? gossip.get().catalog().snapshot() : catalog();
  }

  /** Returns the services registered on this node. */
  public List<ServiceInstance> registrations() {
    return ownServices(registry);
  }

  /** Returns the registered services, excluding any on external nodes. */
  public static List<ServiceInstance> ownServices(ManagedRegistry registry) {
    return registry.registrations().stream()
        .filter(service -> service.externalNode().isEmpty())
        .toList();
  }
}
