package io.paceline.sidecar.api;

import static io.paceline.gossip.internal.metrics.MetricFamily.gauge;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.hash.RendezvousRank;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.metrics.MetricFamily;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.replication.CatalogTags;
import io.paceline.http.internal.catalog.InstanceState;
import io.paceline.http.internal.proxy.ConsulAcls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Exposes the health of the cluster's services as metrics.
 *
 * <p>Each service is reported by the agents that run it, plus {@value #REPORTERS} more live agents
 * chosen by rendezvous hashing. All of them report cluster-wide instance counts. Reporting every
 * service from every agent would multiply the number of series by the number of agents. Reporting
 * only local instances would make a service's metrics disappear along with its last host, and would
 * miss the services of embedded members entirely.
 */
public final class ServiceMetrics {
  private static final int REPORTERS = 3;

  private enum Status {
    PASSING,
    WARNING,
    CRITICAL,
    MAINTENANCE,
    LOST
  }

  private static final MetricFamily INSTANCES =
      gauge(
              "paceline.service.instances",
              "Service instances across the cluster. An instance counts as lost if its"
                  + " member has failed. Several agents report the same service, so aggregate with"
                  + " max, not with sum.")
          .tag("service")
          .tag("status", Status.values());

  private ServiceMetrics() {}

  /**
   * Returns metrics for the services that this agent is responsible for reporting.
   *
   * @param catalog the catalog that clients read, which may include additional instances from
   *     Consul
   */
  public static List<Metric> of(
      DefaultGossipNode node, ServiceHistory history, DefaultServiceCatalog catalog) {
    List<String> agents =
        node.serfMembers().stream()
            .filter(member -> member.status() == MemberStatus.ALIVE)
            .filter(member -> member.tags().containsKey(CatalogTags.AGENT))
            .map(Member::name)
            .toList();
    return of(node.name(), agents, history, catalog);
  }

  static List<Metric> of(
      String self, List<String> agents, ServiceHistory history, DefaultServiceCatalog catalog) {
    Map<String, Long> lost =
        history.lost().stream()
            .collect(
                Collectors.groupingBy(
                    item -> Names.lowerCase(item.service()), Collectors.counting()));
    CatalogSnapshot gossip = history.snapshot();
    Set<String> services = new TreeSet<>(lost.keySet());
    gossip.services().forEach(view -> services.add(Names.lowerCase(view.service())));

    List<Metric> metrics = new ArrayList<>();
    for (String service : services) {
      List<ServiceEntry> entries = gossip.service(service).entries();
      if (entries.stream().anyMatch(entry -> entry.node().name().equals(self))
          || RendezvousRank.isAmongFirst(REPORTERS, self, service, agents)) {
        List<Status> statuses = statuses(orElsewhere(service, entries, catalog));
        for (Status status : Status.values()) {
          long count =
              status == Status.LOST
                  ? lost.getOrDefault(service, 0L)
                  : Collections.frequency(statuses, status);
          metrics.add(INSTANCES.of(count, service, MetricFamily.word(status)));
        }
      }
    }
    return metrics;
  }

  /** Omits the metrics of the services that Consul's ACLs hide from a client without a token. */
  public static CompletableFuture<List<Metric>> readable(
      List<Metric> all, ServiceHistory history, ConsulAcls acls) {
    // A label is in lowercase, but an ACL rule matches the name as it was registered.
    CatalogSnapshot gossip = history.snapshot();
    Map<String, Set<String>> spellings = new HashMap<>();
    for (Metric metric : all) {
      String label = metric.tags().get("service");
      if (label != null) {
        spellings.computeIfAbsent(
            label,
            _ ->
                gossip.service(label).entries().stream()
                    .map(entry -> entry.instance().service())
                    .collect(Collectors.toCollection(HashSet::new)));
      }
    }
    for (ServiceHistory.Change loss : history.lost()) {
      Optional.ofNullable(spellings.get(Names.lowerCase(loss.service())))
          .ifPresent(names -> names.add(loss.service()));
    }
    return acls.readableServices(
            spellings.values().stream().flatMap(Set::stream).collect(Collectors.toSet()))
        .thenApply(
            readable -> {
              spellings.values().removeIf(names -> names.isEmpty() || !readable.containsAll(names));
              return all.stream()
                  .filter(
                      metric ->
                          !metric.tags().containsKey("service")
                              || spellings.containsKey(metric.tags().get("service")))
                  .toList();
            });
  }

  /**
   * Falls back to Consul's instances if the gossip catalog has no healthy instance. They are loaded
   * asynchronously and may not appear until the next scrape.
   */
  private static List<ServiceEntry> orElsewhere(
      String service, List<ServiceEntry> inGossip, DefaultServiceCatalog catalog) {
    if (inGossip.stream().anyMatch(ServiceMetrics::isHealthy)) {
      return inGossip;
    }
    Futures.logFailure(catalog.load(service));
    List<ServiceEntry> all = catalog.snapshot().service(service).entries();
    return all.stream().anyMatch(ServiceMetrics::isHealthy) ? all : inGossip;
  }

  private static boolean isHealthy(ServiceEntry entry) {
    return entry.instance().health() != HealthStatus.CRITICAL;
  }

  private static List<Status> statuses(List<ServiceEntry> entries) {
    return entries.stream()
        .map(entry -> Status.valueOf(InstanceState.ofChecks(entry).name()))
        .toList();
  }
}
