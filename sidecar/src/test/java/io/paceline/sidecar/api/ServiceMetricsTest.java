package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.gossip.cluster.Metric;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServiceMetricsTest {
  private final SnapshotBuilder gossip = new SnapshotBuilder();
  private final Set<String> left = new HashSet<>();
  private final ServiceHistory history =
      new ServiceHistory(gossip::snapshot, left::contains, InstantSource.system());
  private final MemorySource consul = new MemorySource();
  private final DefaultServiceCatalog catalog = DefaultServiceCatalog.open(consul);
  private final List<String> agents =
      new ArrayList<>(IntStream.range(0, 30).mapToObj(i -> "h" + i).toList());

  @AfterEach
  void close() {
    catalog.close();
  }

  @Test
  void each_service_is_reported_by_its_hosts_and_three_agents_only() {
    agents.forEach(host -> gossip.put(entry("service-of-" + host, host, HealthStatus.PASSING)));
    for (String host : agents) {
      assertThat(reported("service-of-" + host, "passing")).hasSizeBetween(3, 4).containsOnly(1L);
    }
  }

  @Test
  void a_service_is_reported_as_lost_when_its_host_has_failed_but_not_when_it_has_left() {
    gossip.put(entry("billing", "h0", HealthStatus.PASSING));
    history.update();
    fail("billing", "h0");
    assertThat(reported("billing", "lost")).containsExactly(1L, 1L, 1L);
    assertThat(reported("billing", "passing")).containsOnly(0L);

    left.add("h0");
    assertThat(reported("billing", "lost")).isEmpty();
  }

  @Test
  void a_healthy_instance_that_only_consul_knows_counts() {
    gossip.put(entry("billing", "h0", HealthStatus.CRITICAL));
    assertThat(reported("billing", "critical")).containsOnly(1L);
    assertThat(reported("billing", "passing")).containsOnly(0L);

    SnapshotBuilder both = new SnapshotBuilder();
    both.put(entry("billing", "vm", HealthStatus.PASSING));
    consul.publish(both.snapshot());
    assertThat(reported("billing", "passing")).containsOnly(1L);
  }

  private void fail(String service, String host) {
    gossip.remove(service, host, service);
    gossip.removeNode(host);
    agents.remove(host);
  }

  private ServiceEntry entry(String service, String host, HealthStatus health) {
    NodeEntry node = NodeEntry.builder(host, "10.0.0.1", "dc1").build();
    gossip.putNode(node);
    CheckReport check = CheckReport.builder("check", health).build();
    return ServiceEntry.of(InstanceBuilder.of(service).port(1).putCheckReport(check).build(), node);
  }

  /** Returns the metric's value from every agent that reports it. */
  private List<Long> reported(String service, String status) {
    return agents.stream()
        .flatMap(agent -> ServiceMetrics.of(agent, agents, history, catalog).stream())
        .filter(metric -> metric.tags().equals(Map.of("service", service, "status", status)))
        .map(Metric::value)
        .toList();
  }
}
