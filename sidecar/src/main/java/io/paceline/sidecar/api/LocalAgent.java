package io.paceline.sidecar.api;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.selection.RoundTrips;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.Member;
import io.paceline.gossip.Metric;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The agent's interface to the HTTP endpoints. Thread-safe.
 *
 * @param node membership, events, coordinates and keys; endpoints reach its services only through
 *     {@link #registry} and {@link #gossipCatalog}
 * @param services the catalog that HTTP and DNS read
 * @param poolDatacenters an index of that catalog
 * @param datacenter the agent's datacenter
 * @param httpAddress the listen address of this API
 * @param dnsDomain the DNS zone; empty if the agent serves no DNS
 * @param version the program's version
 * @param roundTripsFrom the round-trip times from the named member
 * @param metrics the metrics of the components other than the node
 * @param onReload reloads service files and update keys; completes with one message per error
 * @param onLeave leaves the cluster and stops the agent; completes after the leave broadcast
 */
public record LocalAgent(
    GossipNode node,
    ServiceCatalog services,
    PoolDatacenters poolDatacenters,
    String datacenter,
    InetAddress httpAddress,
    String dnsDomain,
    String version,
    Function<String, RoundTrips> roundTripsFrom,
    Supplier<List<Metric>> metrics,
    Supplier<CompletableFuture<List<String>>> onReload,
    Supplier<CompletableFuture<Void>> onLeave) {

  Member localMember() {
    return node.localMember();
  }

  List<Member> members() {
    return node.members();
  }

  /** The current state of {@link #services}. */
  CatalogSnapshot catalog() {
    return services.snapshot();
  }

  /** Runs the listener after changes of the catalog or of this node's registrations. */
  void watch(Runnable listener) {
    services.watchAll(snapshot -> listener.run());
    registry().watchNodeChecks(listener);
    node.catalog().watchAll(snapshot -> listener.run());
  }

  /** Only to find the member that owns or owned a record, which Consul's catalog does not tell. */
  ServiceCatalog gossipCatalog() {
    return node.catalog();
  }

  /** The local registry, through which all registrations change. */
  ServiceRegistry registry() {
    return node.catalog();
  }

  /** The services of this node. */
  List<ServiceInstance> registrations() {
    return RegistryApi.ownServices(registry());
  }
}
