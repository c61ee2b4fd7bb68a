package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.http.internal.catalog.InstanceState;
import io.paceline.sidecar.api.ServiceHistory.Down;
import io.paceline.sidecar.api.ServiceHistory.Fate;
import io.paceline.sidecar.api.StateTimes.CheckKey;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ServiceHistoryTest {
  private final Set<String> left = new HashSet<>();
  private Instant now = Instant.EPOCH;
  private final SnapshotBuilder catalog = new SnapshotBuilder();
  private final ServiceHistory history =
      new ServiceHistory(catalog::snapshot, left::contains, () -> now);

  @Test
  void the_watch_begins_at_the_start_however_late_the_catalog_loads() {
    catalog.freshness(FreshnessCause.LOADING.unknown("joining"));
    ServiceHistory late = new ServiceHistory(catalog::snapshot, left::contains, () -> now);
    now = now.plusSeconds(10);
    catalog.freshness(Freshness.CURRENT);
    late.update();
    assertThat(late.watchingSince()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void a_service_is_listed_as_down_for_24_hours_after_its_last_host_fails() {
    register("web", "a");
    register("web", "b");
    removeWithNode("web", "a");
    assertThat(history.down()).isEmpty();
    removeWithNode("web", "b");
    now = now.plus(Duration.ofHours(24).minusSeconds(1));
    assertThat(history.down()).containsExactly(new Down("web", "b", Instant.EPOCH, Fate.FAILED));
    now = now.plusSeconds(1);
    assertThat(history.down()).isEmpty();
  }

  @Test
  void deregistered_service_is_not_down_even_if_another_member_fails_at_that_moment() {
    register("web", "a");
    register("db", "b");
    catalog.remove("web", "a", "web");
    removeWithNode("db", "b");
    assertThat(history.down()).extracting(Down::service).containsExactly("db");
  }

  @Test
  void service_is_down_as_soon_as_its_member_has_crashed() {
    register("web", "a");
    catalog.remove("web", "a", "web");
    catalog.putNode(node("a").toBuilder().crashed(true).build());
    assertThat(history.down()).extracting(Down::service).containsExactly("web");
  }

  @Test
  void a_new_instance_clears_the_down_state_even_if_it_is_deregistered_again() {
    register("web", "a");
    removeWithNode("web", "a");
    register("WEB", "b");
    catalog.remove("WEB", "b", "WEB");
    assertThat(history.down()).isEmpty();
  }

  @Test
  void deregistered_service_of_an_external_node_is_not_down() {
    register(ServiceInstance.builder("db").port(0).externalNode(node("rds")).build());
    removeWithNode("db", "rds");
    assertThat(history.down()).isEmpty();
  }

  @Test
  void oldest_service_is_dropped_at_the_limit() {
    for (int i = 0; i <= ServiceHistory.MAX_SERVICES; i++) {
      register("s" + i, "n" + i);
      removeWithNode("s" + i, "n" + i);
    }
    assertThat(history.down())
        .hasSize(ServiceHistory.MAX_SERVICES)
        .extracting(Down::service)
        .startsWith("s1");
  }

  @Test
  void instance_is_lost_until_its_member_is_back_or_has_left() {
    for (String node : List.of("a", "b", "c")) {
      register("web", node);
      removeWithNode("web", node);
    }
    assertThat(history.lost())
        .extracting(ServiceHistory.Change::node)
        .containsExactly("a", "b", "c");
    catalog.putNode(node("a"));
    left.add("b");
    assertThat(history.lost()).extracting(ServiceHistory.Change::node).containsExactly("c");
  }

  @Test
  void records_instance_changes_and_when_an_instance_became_unhealthy() {
    catalog.putNode(node("a"));
    history.update();
    register("web", "a");
    now = now.plusSeconds(60);
    InstanceBuilder web = InstanceBuilder.of("web").port(0).node("a");
    register(web.putCheckReport(CheckReport.builder("c", HealthStatus.CRITICAL).build()).build());
    Instant since = now;
    now = now.plusSeconds(60);
    register(web.port(1).build());
    assertThat(history.unhealthy()).extracting(ServiceHistory.Change::at).containsExactly(since);

    catalog.remove("web", "a", "web");
    assertThat(history.unhealthy()).isEmpty();
    assertThat(history.events())
        .extracting(ServiceHistory.Change::type)
        .containsExactly("registered", "critical", "deregistered");
  }

  @Test
  void an_outage_ends_when_the_member_is_forced_to_leave_or_returns_without_the_service() {
    for (String node : List.of("a", "b")) {
      register("only-" + node, node);
      removeWithNode("only-" + node, node);
    }
    left.add("a");
    catalog.putNode(node("b"));
    assertThat(history.down()).containsExactly(new Down("only-a", "a", now, Fate.REMOVED));
  }

  @Test
  void instances_that_return_with_their_member_keep_their_times_and_are_not_new() {
    settle("a");
    List<String> services = List.of("same", "healthy", "cured");
    Instant since = now;
    register(checked("same", HealthStatus.CRITICAL));
    register(checked("healthy", HealthStatus.PASSING));
    register(checked("cured", HealthStatus.CRITICAL));
    long seen = history.eventsAfter(0).count();

    for (int pause = 0; pause < 2; pause++) {
      now = now.plusSeconds(120);
      services.forEach(service -> catalog.remove(service, "a", service));
      catalog.removeNode("a");
      history.update();
      now = now.plusSeconds(8);
      catalog.putNode(node("a")); // the member is back before its instances are
      history.update();
      register(checked("same", HealthStatus.CRITICAL));
      register(checked("healthy", HealthStatus.PASSING));
      register(checked("cured", HealthStatus.PASSING));
    }

    assertThat(onsets("same"))
        .containsExactly(entry(InstanceState.CRITICAL, Onset.observed(since)));
    assertThat(history.eventsAfter(seen).latest())
        .extracting(change -> change.service() + " " + change.type())
        .containsExactly("cured passing");
  }

  @Test
  void an_instance_that_did_not_return_with_its_member_is_new_later() {
    settle("a");
    register(checked("web", HealthStatus.CRITICAL));
    removeWithNode("web", "a");
    settle("a");
    register(checked("web", HealthStatus.CRITICAL));
    assertThat(onsets("web")).containsValue(Onset.observed(now));
    assertThat(history.events())
        .extracting(ServiceHistory.Change::type)
        .containsExactly("registered", "registered");
  }

  @Test
  void a_state_that_arrives_with_its_member_is_only_a_first_sight() {
    register(checked("web", HealthStatus.CRITICAL));
    assertThat(onsets("web")).containsValue(new Onset(now, true));
    register(checked("web", HealthStatus.WARNING));
    assertThat(onsets("web")).containsValue(Onset.observed(now));
  }

  @Test
  void a_node_check_keeps_its_time_across_a_pause() {
    settle("a");
    CheckReport disk = CheckReport.builder("disk", HealthStatus.CRITICAL).build();
    NodeEntry failing = node("a").toBuilder().checks(List.of(disk)).build();
    Instant since = now;
    catalog.putNode(failing);
    history.update();
    now = now.plusSeconds(120);
    catalog.removeNode("a");
    history.update();
    catalog.putNode(node("a"));
    history.update();
    catalog.putNode(failing);
    history.update();
    assertThat(history.onset(new CheckKey("a", disk.name()), InstanceState.CRITICAL))
        .contains(Onset.observed(since));
  }

  /** Adds a member, and lets the time pass in which its instances may still arrive. */
  private void settle(String member) {
    catalog.freshness(Freshness.CURRENT);
    catalog.putNode(node(member));
    history.update();
    now = now.plus(StateTimes.ARRIVAL);
  }

  private static ServiceInstance checked(String service, HealthStatus health) {
    return InstanceBuilder.of(service)
        .port(0)
        .node("a")
        .putCheckReport(CheckReport.builder("c", health).build())
        .build();
  }

  private Map<InstanceState, Onset> onsets(String service) {
    return history.past().onsets(catalog.snapshot().service(service).entries().getFirst());
  }

  private static NodeEntry node(String name) {
    return NodeEntry.builder(name, "10.0.0.1", "dc1").build();
  }

  private void register(String service, String node) {
    register(InstanceBuilder.of(service).port(0).node(node).build());
  }

  private void register(ServiceInstance instance) {
    catalog.putNode(node(instance.node().orElseThrow()));
    catalog.put(ServiceEntry.of(instance, node(instance.node().orElseThrow())));
    history.update();
  }

  private void removeWithNode(String service, String node) {
    catalog.remove(service, node, service);
    catalog.removeNode(node);
    history.update();
  }
}
