package io.paceline.gossip.internal.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the user-visible behavior of a cluster of three complete engines. */
class DefaultGossipEngineTest {
  private final EngineNet net = new EngineNet();
  private final EngineNet.Node a = net.start("a");
  private final EngineNet.Node b = net.start("b", "a");
  private final EngineNet.Node c = net.start("c", "a");

  @Test
  void nodes_that_join_through_one_seed_become_one_cluster() {
    awaitCluster();
    assertThat(a.engine.members()).extracting(Member::name).containsExactly("a", "b", "c");
    assertThat(b.engine.members().get(2).tags())
        .containsOnly(Map.entry("role", "c"), Map.entry("pl", "1"));
  }

  @Test
  void a_timer_that_notices_a_pause_starts_the_catch_up_and_leaves_nothing_due() {
    awaitCluster();
    long resumedNanos = net.nowNanos() + CatalogFreshness.PAUSE.toNanos();

    a.engine.onDeadline(resumedNanos);

    assertThat(a.engine.catalog().freshness().isCurrent()).isFalse();
    assertThat(a.engine.nextDeadline()).isGreaterThan(resumedNanos);
  }

  @Test
  @Promise("F4")
  void a_sole_survivor_stays_current_and_reports_its_peers_services_absent_after_a_minute() {
    awaitCluster();
    b.command(new Command.Register(web()));
    net.until(() -> allNodesSee(List.of("b/web")), 5);
    net.crash(b);
    net.crash(c);

    net.until(() -> a.sees("b") == MemberStatus.FAILED, 40);
    assertThat(a.engine.seemsIsolated()).isTrue();
    assertThat(a.engine.catalog().service("web").isInconclusive()).isTrue();
    assertThat(a.engine.catalog().service("typo").isAbsent()).isTrue();
    net.until(() -> a.engine.catalog().service("web").isAbsent(), 60);
  }

  @Test
  @Promise("F4")
  void a_member_that_loses_its_only_peer_blames_that_peer() {
    awaitCluster();
    b.command(new Command.Register(web()));
    c.command(new Command.Leave());
    net.until(() -> a.sees("c") == MemberStatus.LEFT && !a.instances("web").isEmpty(), 10);
    net.crash(c);
    net.crash(b);

    net.until(() -> a.sees("b") == MemberStatus.FAILED, 40);
    assertThat(a.engine.seemsIsolated()).isTrue();
    assertThat(a.engine.catalog().service("web").isInconclusive()).isTrue();
    assertThat(a.engine.catalog().service("web").freshness())
        .matches(FreshnessCause.PEER::explains);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Promise("F4")
  void a_member_that_loses_both_peers_blames_itself_whichever_has_the_service(boolean onB) {
    awaitCluster();
    (onB ? b : c).command(new Command.Register(web()));
    net.until(() -> !a.instances("web").isEmpty(), 5);
    net.crash(b);
    net.crash(c);

    net.until(() -> a.sees("b") == MemberStatus.FAILED && a.sees("c") == MemberStatus.FAILED, 60);
    assertThat(a.engine.catalog().service("web").freshness())
        .matches(FreshnessCause.UNAVAILABLE::explains);
  }

  @Test
  void a_registered_service_is_seen_everywhere_and_vanishes_when_it_is_deregistered() {
    awaitCluster();
    b.command(new Command.Register(web()));
    net.until(() -> allNodesSee(List.of("b/web")), 5);
    b.command(new Command.Deregister("web"));
    net.until(() -> allNodesSee(List.of()), 5);
  }

  @Test
  void a_service_that_was_registered_before_the_join_is_seen_by_members_that_join_later() {
    awaitCluster();
    a.command(new Command.Register(web()));
    EngineNet.Node late = net.start("late", "c");
    net.until(() -> late.instances("web").equals(List.of("a/web")), 5);
  }

  @Test
  void the_services_of_a_crashed_node_vanish_when_it_is_declared_failed() {
    awaitCluster();
    b.command(new Command.Register(web()));
    net.until(() -> allNodesSee(List.of("b/web")), 5);
    net.crash(b);
    net.until(() -> a.sees("b") == MemberStatus.FAILED, 30);
    assertThat(a.instances("web")).isEmpty();
    net.until(() -> c.sees("b") == MemberStatus.FAILED && c.instances("web").isEmpty(), 5);
  }

  @Test
  void a_crashed_nodes_services_are_suspected_then_confirmed_then_removed() {
    awaitCluster();
    b.command(new Command.Register(web()));
    net.until(() -> allNodesSee(List.of("b/web")), 5);
    net.crash(b);
    net.until(() -> suspicionAt(a) == SuspicionLevel.SUSPECTED, 30);
    net.until(() -> suspicionAt(a) == SuspicionLevel.CONFIRMED, 30);
    net.until(() -> a.instances("web").isEmpty(), 30);
  }

  private static SuspicionLevel suspicionAt(EngineNet.Node node) {
    return node.engine.catalog().service("web").entries().get(0).suspicion();
  }

  @Test
  void a_graceful_leave_marks_the_member_left_and_removes_its_services() {
    awaitCluster();
    b.command(new Command.Register(web()));
    net.until(() -> allNodesSee(List.of("b/web")), 5);
    b.command(new Command.Leave());
    net.until(() -> b.emitted.contains(new EngineEvent.LeaveFinished()), 15);
    assertThat(a.sees("b")).isEqualTo(MemberStatus.LEFT);
    assertThat(c.sees("b")).isEqualTo(MemberStatus.LEFT);
    assertThat(a.instances("web")).isEmpty();
  }

  @Test
  void changed_tags_reach_all_members_and_keep_the_catalogs_own() {
    awaitCluster();
    b.command(new Command.SetTags(Map.of("role", "db")));
    net.until(() -> "db".equals(a.engine.members().get(1).tags().get("role")), 5);
    assertThat(a.engine.members().get(1).tags()).containsEntry("pl", "1");
  }

  @Test
  void tags_that_are_too_long_are_rejected_and_change_nothing() {
    Command tooLong = new Command.SetTags(Map.of("k", "x".repeat(600)));
    assertThatThrownBy(() -> a.command(tooLong)).isInstanceOf(IllegalArgumentException.class);
    assertThat(a.engine.localMember().tags()).containsEntry("role", "a");
  }

  @Test
  void a_user_event_is_delivered_once_to_every_member() {
    awaitCluster();
    a.command(new Command.FireEvent(0, "deploy", Bytes.utf8("7")));
    net.until(() -> events(c) == 1 && events(b) == 1 && events(a) == 1, 5);
  }

  @Test
  void a_node_that_starts_before_its_seed_joins_when_the_seed_appears() {
    EngineNet.Node early = net.start("early", "d");
    net.until(() -> early.emitted.contains(new EngineEvent.SeedUnresolved("d")), 1);
    net.start("d");
    net.until(() -> early.sees("d") == MemberStatus.ALIVE, 20);
  }

  @Test
  void a_seed_that_was_reached_is_reported_to_the_owner() {
    net.until(
        () -> b.emitted.contains(new EngineEvent.SeedTried("a", a.address, Optional.empty(), 0)),
        1);
  }

  private static long events(EngineNet.Node node) {
    return node.emitted.stream().filter(EngineEvent.UserEventReceived.class::isInstance).count();
  }

  private static ServiceInstance web() {
    return ServiceInstance.builder("web").port(8080).build();
  }

  private boolean allNodesSee(List<String> instances) {
    return List.of(a, b, c).stream().allMatch(n -> n.instances("web").equals(instances));
  }

  private void awaitCluster() {
    net.until(
        () ->
            List.of(a, b, c).stream()
                .allMatch(
                    n ->
                        n.sees("a") == MemberStatus.ALIVE
                            && n.sees("b") == MemberStatus.ALIVE
                            && n.sees("c") == MemberStatus.ALIVE),
        5);
  }
}
