package io.paceline.sidecar.api;

import io.paceline.gossip.GossipNode;
import io.paceline.gossip.Member;
import io.paceline.gossip.Metric;
import io.paceline.service.CatalogSnapshot;
import io.paceline.service.ServiceCatalog;
import io.paceline.service.ServiceInstance;
import io.paceline.service.checks.ServiceRegistry;
import io.paceline.service.selection.RoundTrips;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The agent as every endpoint of the HTTP API sees it. Safe for use by many threads.
 *
 * @param node membership, events, coordinates and keys; services are not read from it
 * @param services the catalog that the agent answers from, the same as for DNS
 * @param datacenter the agent's own
 * @param httpAddress where this API listens
 * @param dnsDomain the zone that its DNS serves; empty if it has no DNS
 * @param version of the program
 * @param roundTripsFrom the distance of nodes from the member with a given name
 * @param metrics those of the agent's other parts, shown beside the node's
 * @param onReload applies the service files again; done with a message for each error
 * @param onLeave leaves the cluster and then ends the agent; done when peers have been told
 */
public record LocalAgent(
    GossipNode node,
    ServiceCatalog services,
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
  void watch(Runnable listener, Executor executor) {
    services.watchAll(snapshot -> listener.run(), executor);
    registry().watchNodeChecks(listener, executor);
    node.services().watchAll(snapshot -> listener.run(), executor);
  }

  /** Only to find the owner of a record before a write: Consul's records have none in gossip. */
  CatalogSnapshot gossipCatalog() {
    return node.services().snapshot();
  }

  /** What is registered here, and the one way to change it. */
  ServiceRegistry registry() {
    return node.services();
  }

  /** The services of this node. */
  List<ServiceInstance> registrations() {
    return RegistryApi.ownServices(registry());
  }
}
