package io.paceline.consul.reap;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.FakeConsul;
import io.paceline.consul.FakeMember;
import io.paceline.consul.ManualClock;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.cluster.ClusterMember.Status;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.consul.mapping.NodeIdentity;
import io.paceline.consul.register.RegistrationLoop;
import io.paceline.consul.status.ConsulException;
import io.paceline.hash.RendezvousRank;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Ten members and their reapers against a server in memory, in virtual time. */
final class ReaperLoopTest {
  private static final int MEMBERS = 10;
  private static final ReaperConfig CONFIG = ReaperConfig.of("dc1");

  private final ManualClock clock = new ManualClock();
  private final FakeConsul consul = new FakeConsul(clock);
  private final Map<String, RegistrationLoop> registrations = new LinkedHashMap<>();
  private final Map<String, ReaperLoop> reapers = new LinkedHashMap<>();
  private final List<String> silent = new ArrayList<>();

  private final List<ClusterMember> members = new ArrayList<>();
  private boolean gossipIsCurrent = true;

  /** The servers are older than 1.20: the end of a session changes no check. */
  ReaperLoopTest() {
    consul.knowsSessionChecks = false;
    for (int i = 0; i < MEMBERS; i++) {
      members.add(member("m" + i, Status.ALIVE));
    }
    for (ClusterMember member : members) {
      String name = member.name();
      RegistrationLoop registration =
          new RegistrationLoop(
              consul.servers(name.hashCode()),
              RegistrationConfig.builder(name, "10.0.0.1").expectedProcesses(1).build(),
              clock.getAsLong());
      registration.want(
          Map.of("a", ServiceInstance.builder("web").port(0).id("a").node("n").build()));
      registrations.put(name, registration);
      reapers.put(name, reaper(name, members));
    }
    run(Duration.ofSeconds(2));
  }

  private ReaperLoop reaper(String name, List<ClusterMember> known) {
    return new ReaperLoop(
        consul.servers(name.hashCode()),
        CONFIG,
        name,
        known,
        () -> gossipIsCurrent,
        clock.getAsLong());
  }

  private static ClusterMember member(String name, Status status) {
    return new FakeMember(name, Map.of(ClusterMember.ACCESS_TAG, "dc1"), status);
  }

  /** Every living process ticks at the start, and then at its deadlines, in steps of 200 ms. */
  private void run(Duration time) {
    Map<String, Long> registrationsDue = new HashMap<>();
    Map<String, Long> reapersDue = new HashMap<>();
    for (long steps = time.toMillis() / 200; steps > 0; steps--) {
      clock.advance(Duration.ofMillis(200));
      registrations.forEach((name, loop) -> tickIfDue(name, loop::tick, registrationsDue));
      reapers.forEach((name, loop) -> tickIfDue(name, loop::tick, reapersDue));
    }
  }

  private void tickIfDue(String name, LongUnaryOperator tick, Map<String, Long> deadlines) {
    long now = clock.getAsLong();
    if (!silent.contains(name) && now - deadlines.getOrDefault(name, now) >= 0) {
      deadlines.put(name, tick.applyAsLong(now));
    }
  }

  private void emit(ClusterMember event) {
    reapers.forEach(
        (name, reaper) -> {
          if (!silent.contains(name) && !name.equals(event.name())) {
            reaper.onEvent(clock.getAsLong(), event);
          }
        });
  }

  private void declareDead(String name) {
    emit(member(name, Status.FAILED));
  }

  private void declareAlive(String name) {
    emit(member(name, Status.ALIVE));
  }

  private void kill(String name) {
    silent.add(name);
    declareDead(name);
  }

  private String liveness(String name) {
    return consul.status("paceline-" + name, NodeIdentity.livenessId(name));
  }

  private long transactions() {
    return consul.requests.stream().filter(request -> request.startsWith("PUT /v1/txn")).count();
  }

  private int marked() {
    return reapers.values().stream().mapToInt(ReaperLoop::marked).sum();
  }

  @Test
  void member_that_was_cut_off_marks_no_peer_before_it_has_caught_up() {
    gossipIsCurrent = false;
    declareDead("m3");
    kill("m4");
    run(Duration.ofSeconds(20));
    assertThat(marked()).isZero();

    declareAlive("m3");
    gossipIsCurrent = true;
    run(Duration.ofSeconds(20));
    assertThat(marked()).isEqualTo(1);
    assertThat(liveness("m4")).isEqualTo("critical");
  }

  @Test
  void session_decides_for_as_long_as_gossip_is_not_current() {
    gossipIsCurrent = false;
    declareDead("m3");
    kill("m4");
    run(Duration.ofSeconds(90));
    assertThat(liveness("m4")).isEqualTo("critical");
    assertThat(marked()).isEqualTo(1);
  }

  @Test
  void dead_peer_turns_critical_within_3_s_by_one_survivor_and_one_write() {
    assertThat(liveness("m3")).isEqualTo("passing");
    kill("m3");
    run(Duration.ofSeconds(3));
    assertThat(liveness("m3")).isEqualTo("critical");
    run(Duration.ofSeconds(60));
    assertThat(marked()).isEqualTo(1);
    assertThat(transactions()).isEqualTo(1);
    assertThat(liveness("m4")).isEqualTo("passing");
  }

  @Test
  void next_survivor_acts_when_the_first_is_dead_too() {
    silent.addAll(List.of("m1", "m2")); // not detected yet
    kill("m3");
    run(Duration.ofSeconds(12));
    assertThat(liveness("m3")).isEqualTo("critical");
    assertThat(marked()).isEqualTo(1);
  }

  @Test
  void member_that_registered_again_meanwhile_is_left_alone() throws ConsulException {
    declareDead("m3");
    reapers.forEach((name, reaper) -> reaper.tick(clock.getAsLong()));
    consul.put("catalog/deregister", "{\"Node\":\"paceline-m3\"}");
    RegistrationLoop back =
        new RegistrationLoop(
            consul.servers(99),
            RegistrationConfig.builder("m3", "10.0.0.1").expectedProcesses(1).build(),
            clock.getAsLong());
    back.tick(clock.getAsLong());
    clock.advance(Duration.ofMillis(20));
    back.tick(clock.getAsLong());
    consul.put(
        "catalog/register",
        "{\"Node\":\"paceline-m3\",\"Address\":\"10.0.0.1\",\"SkipNodeUpdate\":false,"
            + "\"NodeMeta\":{\"member\":\"m3\",\"gossip\":\"\",\"incarnation\":\"7\"}}");
    silent.add("m3");
    run(Duration.ofSeconds(20));
    assertThat(marked()).isZero();
    assertThat(liveness("m3")).isEqualTo("passing");
  }

  @Test
  void member_that_comes_back_in_time_is_not_turned_critical() {
    declareDead("m3");
    run(Duration.ofMillis(600));
    declareAlive("m3");
    run(Duration.ofSeconds(30));
    assertThat(marked()).isZero();
  }

  @Test
  void member_that_is_cut_off_from_its_peers_refutes_once_and_stays_passing() {
    declareDead("m3");
    run(Duration.ofMinutes(20));
    assertThat(liveness("m3")).isEqualTo("passing");
    assertThat(transactions()).isEqualTo(1);
  }

  @Test
  void every_crash_is_marked_however_often_the_member_returned() {
    members.removeIf(member -> !List.of("m0", "m3").contains(member.name()));
    reapers.keySet().retainAll(List.of("m0"));
    reapers.replaceAll((own, old) -> reaper(own, members));
    for (int crash = 1; crash <= 4; crash++) {
      kill("m3");
      run(Duration.ofSeconds(3));
      assertThat(liveness("m3")).as("crash %d", crash).isEqualTo("critical");
      silent.remove("m3");
      declareAlive("m3");
      run(Duration.ofSeconds(20));
      assertThat(liveness("m3")).isEqualTo("passing");
    }
  }

  @Test
  void node_of_a_member_that_left_while_consul_was_down_is_removed() {
    consul.down = true;
    silent.add("m3");
    emit(member("m3", Status.LEFT));
    run(Duration.ofSeconds(20));
    consul.down = false;
    run(Duration.ofSeconds(20));
    assertThat(consul.hasNode("paceline-m3")).isFalse();
  }

  @Test
  void node_that_a_new_process_has_created_after_a_leave_is_left_alone() throws ConsulException {
    emit(member("m3", Status.LEFT));
    run(Duration.ofMillis(200)); // the reapers read the old node
    consul.put("catalog/deregister", "{\"Node\":\"paceline-m3\"}");
    RegistrationConfig again =
        RegistrationConfig.builder("m3", "10.0.0.1").expectedProcesses(1).build();
    registrations.put("m3", new RegistrationLoop(consul.servers(99), again, clock.getAsLong()));
    run(Duration.ofMinutes(1)); // it has the same incarnation, and has not joined yet
    assertThat(transactions()).isZero();
    assertThat(liveness("m3")).isEqualTo("passing");
  }

  @Test
  void node_of_a_member_that_no_reaper_ever_knew_is_marked_and_removed() {
    silent.add("m3");
    restartReapersWithout("m3");
    run(Duration.ofSeconds(100));
    assertThat(liveness("m3")).isEqualTo("critical");
    run(Duration.ofMinutes(13));
    assertThat(consul.hasNode("paceline-m3")).isFalse();
  }

  @Test
  void process_outside_the_cluster_is_not_touched_while_it_holds_its_session() {
    restartReapersWithout("m3");
    run(Duration.ofMinutes(5));
    assertThat(transactions()).isZero();
  }

  @Test
  void session_that_acls_hide_does_not_count_as_ended() {
    restartReapersWithout("m3");
    ConsulResponse.Headers filtered =
        ConsulResponse.Headers.parse(Map.of("X-Consul-Results-Filtered-By-ACLs", "true")::get);
    consul.refusal =
        request ->
            Optional.of(new ConsulResponse(200, "[]", filtered))
                .filter(hidden -> request.target().startsWith("/v1/session/node"));
    run(Duration.ofMinutes(5));
    assertThat(transactions()).isZero();
  }

  private void restartReapersWithout(String name) {
    members.removeIf(member -> member.name().equals(name));
    reapers.remove(name);
    reapers.replaceAll((own, old) -> reaper(own, members));
  }

  @Test
  void denied_repair_is_made_once_the_token_permits_it() {
    consul.refusal =
        request ->
            Optional.of(FakeConsul.error(409, "Permission denied"))
                .filter(denied -> request.target().equals("/v1/txn"));
    kill("m3");
    run(Duration.ofMinutes(2));
    assertThat(liveness("m3")).isEqualTo("passing");
    consul.refusal = request -> Optional.empty();
    run(Duration.ofSeconds(31));
    assertThat(liveness("m3")).isEqualTo("critical");
  }

  @Test
  void member_that_loses_all_its_peers_marks_none_that_still_run() {
    members.stream()
        .skip(1)
        .map(peer -> member(peer.name(), Status.FAILED))
        .forEach(peer -> requireNonNull(reapers.get("m0")).onEvent(clock.getAsLong(), peer));
    run(Duration.ofMinutes(5));
    assertThat(transactions()).isZero();
  }

  @Test
  void whole_cluster_lists_the_nodes_less_than_twice_in_30_s() {
    run(Duration.ofMinutes(10));
    assertThat(consul.requests)
        .filteredOn(request -> request.startsWith("GET /v1/catalog/nodes"))
        .hasSizeBetween(20, 33);
  }

  @Test
  void mass_death_is_left_to_the_sessions() {
    for (int i = 0; i < 5; i++) {
      kill("m" + i);
    }
    run(Duration.ofSeconds(45));
    assertThat(marked()).isZero();
    run(Duration.ofSeconds(60));
    assertThat(liveness("m0")).as("its session has ended").isEqualTo("critical");
  }

  @Test
  void members_that_died_before_do_not_count_as_a_mass_that_dies_now() {
    // as with containers: each dead one is replaced by one of another name, and is never reaped
    for (int i = 0; i < 8; i++) {
      declareDead("gone-" + i);
      run(Duration.ofSeconds(61));
    }
    kill("m3");
    kill("m4");
    run(Duration.ofSeconds(20));
    assertThat(liveness("m3")).isEqualTo("critical");
    assertThat(liveness("m4")).isEqualTo("critical");
  }

  @Test
  void dead_member_is_removed_after_a_while_by_one_survivor() {
    kill("m3");
    run(Duration.ofMinutes(7));
    assertThat(consul.hasNode("paceline-m3")).isTrue();
    run(Duration.ofMinutes(12));
    assertThat(consul.hasNode("paceline-m3")).isFalse();
    assertThat(reapers.values().stream().mapToInt(ReaperLoop::removed).sum()).isEqualTo(1);
    assertThat(consul.hasNode("paceline-m4")).isTrue();
  }

  @Test
  void node_of_another_cluster_is_left_alone() throws ConsulException {
    consul.put(
        "catalog/register",
        "{\"Node\":\"paceline-m3\",\"Address\":\"10.0.0.1\",\"SkipNodeUpdate\":false,"
            + "\"NodeMeta\":{\"member\":\"m3\",\"gossip\":\"other\",\"incarnation\":\"1\"}}");
    kill("m3");
    run(Duration.ofSeconds(30));
    assertThat(transactions()).isZero();
  }

  @Test
  void ranks_are_the_same_for_all_and_spread_over_the_subjects() {
    List<String> names = new ArrayList<>(registrations.keySet());
    Map<String, Integer> first = new LinkedHashMap<>();
    for (int i = 0; i < 1000; i++) {
      String subject = "s" + i;
      List<Integer> ranks = names.stream().map(n -> RendezvousRank.of(n, subject, names)).toList();
      assertThat(ranks).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
      first.merge(names.get(ranks.indexOf(0)), 1, Integer::sum);
    }
    assertThat(first.values()).allMatch(count -> count > 50 && count < 150);
  }
}
