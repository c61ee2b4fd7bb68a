package io.paceline.catalog.internal.eligibility;

import static io.paceline.catalog.internal.eligibility.Instances.in;
import static io.paceline.catalog.internal.eligibility.Instances.inZone;
import static io.paceline.catalog.internal.eligibility.Instances.many;
import static io.paceline.catalog.internal.eligibility.Instances.nodes;
import static io.paceline.catalog.internal.eligibility.Instances.on;
import static io.paceline.catalog.internal.eligibility.Instances.suspect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.offset;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.Weights;
import io.paceline.catalog.internal.eligibility.SelectionPolicy.Locality;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.testing.Promise;
import io.paceline.testing.RandomSeed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class InstanceSelectorTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final SelectionPolicy DEFAULT = SelectionPolicy.DEFAULT;

  // Health.

  @Test
  @Promise("B1")
  void critical_instances_get_nothing_and_warning_ones_their_warning_weight() {
    ServiceEntry warning =
        on(
            "b",
            b ->
                b.weights(Weights.of(9, 3))
                    .checkReports(
                        List.of(CheckReport.builder("c", HealthStatus.WARNING).name("").build())));
    TrafficShares selection = select(on("a"), warning, in(HealthStatus.CRITICAL, "c"));
    assertThat(nodes(selection)).containsExactly("a", "b");
    assertThat(selection.share(0)).isEqualTo(0.25);
    assertThat(selection.share(1)).isEqualTo(0.75);
  }

  @Test
  void a_passing_only_policy_excludes_warning_instances() {
    List<ServiceEntry> entries = List.of(on("a"), in(HealthStatus.WARNING, "b"));
    SelectionPolicy strict = SelectionPolicy.builder().worstHealth(HealthStatus.PASSING).build();
    assertThat(
            nodes(
                InstanceSelector.select(
                    entries, strict, SelectionContext.at(Instant.ofEpochMilli(NOW)))))
        .containsExactly("a");
  }

  @Test
  void if_all_are_critical_nothing_is_selected() {
    assertThat(select(in(HealthStatus.CRITICAL, "a"), in(HealthStatus.CRITICAL, "b")).isEmpty())
        .isTrue();
  }

  // Suspicion.

  @Test
  void a_confirmed_suspect_is_skipped_and_an_unconfirmed_one_is_not() {
    TrafficShares selection =
        select(
            on("a"),
            on("b"),
            suspect(SuspicionLevel.SUSPECTED, "c"),
            suspect(SuspicionLevel.CONFIRMED, "d"));
    assertThat(nodes(selection)).containsExactly("a", "b", "c");
  }

  @Test
  @Promise("B1")
  void confirmed_suspects_are_skipped_unless_no_other_instance_remains() {
    for (int instances = 1; instances <= 8; instances++) {
      for (int suspects = 0; suspects <= instances; suspects++) {
        List<ServiceEntry> entries = new ArrayList<>(many(instances - suspects));
        for (int i = 0; i < suspects; i++) {
          entries.add(suspect(SuspicionLevel.CONFIRMED, "s" + i));
        }
        int selected =
            InstanceSelector.select(
                    entries, DEFAULT, SelectionContext.at(Instant.ofEpochMilli(NOW)))
                .size();
        String which = suspects + " suspects of " + instances;
        assertThat(selected)
            .as(which)
            .isEqualTo(suspects < instances ? instances - suspects : instances);
      }
    }
  }

  @Test
  @Promise("B1")
  void a_suspect_is_not_skipped_for_an_instance_that_cannot_be_used() {
    ServiceEntry suspect = suspect(SuspicionLevel.CONFIRMED, "s");
    ServiceEntry drained = on("a", b -> b.drainingUntil(Instant.ofEpochMilli(NOW)));
    assertThat(nodes(select(drained, in(HealthStatus.CRITICAL, "b"), suspect)))
        .containsExactly("s");
  }

  // Drain.

  @Test
  @Promise("B1")
  void a_draining_instance_gets_no_new_work() {
    assertThat(nodes(select(on("a"), draining("b", NOW + 1_000)))).containsExactly("a");
    assertThat(nodes(select(on("a"), draining("b", NOW - 1_000)))).containsExactly("a");
  }

  @Test
  @Promise("B1")
  void draining_instances_are_the_last_resort_however_long_they_have_drained() {
    assertThat(nodes(select(draining("a", NOW + 1_000), draining("b", NOW - 1_000))))
        .containsExactly("a", "b");
  }

  // Weight and warm-up.

  @Test
  void shares_are_in_proportion_to_the_weights() {
    TrafficShares selection = select(weighing(1, "a"), weighing(3, "b"));
    assertThat(selection.share(0)).isEqualTo(0.25);
    assertThat(selection.share(1)).isEqualTo(0.75);
  }

  @Test
  void weight_zero_gets_nothing_unless_all_have_it() {
    assertThat(nodes(select(weighing(0, "a"), weighing(3, "b")))).containsExactly("b");
    TrafficShares all = select(weighing(0, "a"), weighing(0, "b"));
    assertThat(nodes(all)).containsExactly("a", "b");
    assertThat(all.share(0)).isEqualTo(0.5);
  }

  @Test
  void a_fresh_instance_ramps_up_to_its_weight_step_by_step() {
    ServiceEntry fresh = warming("a", NOW, Duration.ofSeconds(20));
    double last = 0;
    long now = NOW;
    for (int step = 1; step <= InstanceSelector.WARM_UP_STEPS; step++) {
      TrafficShares selection =
          InstanceSelector.select(
              List.of(fresh, on("b")), DEFAULT, SelectionContext.at(Instant.ofEpochMilli(now)));
      double weight = selection.share(0) / selection.share(1);
      assertThat(weight).isEqualTo(step / (double) InstanceSelector.WARM_UP_STEPS, offset(1e-9));
      assertThat(weight).isGreaterThan(last);
      last = weight;
      long next = selection.validUntilEpochMillis();
      assertThat(next)
          .isEqualTo(step == InstanceSelector.WARM_UP_STEPS ? Long.MAX_VALUE : now + 1_000);
      now = next;
    }
  }

  @Test
  void a_warm_up_of_any_length_does_not_overflow() {
    TrafficShares selection =
        select(warming("a", NOW, Duration.ofSeconds(Long.MAX_VALUE)), on("b"));
    assertThat(selection.share(0)).isLessThan(0.05);
  }

  @Test
  void a_start_that_a_wrong_clock_set_far_ahead_does_not_keep_an_instance_cold() {
    TrafficShares selection =
        select(warming("a", NOW + 3_600_000, Duration.ofSeconds(20)), on("b"));
    assertThat(selection.share(0)).isEqualTo(0.5);
    TrafficShares near = select(warming("a", NOW + 5_000, Duration.ofSeconds(20)), on("b"));
    assertThat(near.share(0)).isLessThan(0.05);
  }

  // Locality.

  @Test
  void traffic_stays_in_the_local_zone_while_it_is_healthy() {
    List<ServiceEntry> entries =
        List.of(inZone("far", "a"), inZone("near", "b"), inZone("near", "c"));
    TrafficShares selection = inZoneNear(entries);
    assertThat(nodes(selection)).containsExactly("b", "c");
    assertThat(selection.near()).isEqualTo(2);
  }

  @Test
  void traffic_spills_over_in_proportion_when_too_few_local_instances_are_healthy() {
    List<ServiceEntry> entries =
        List.of(inZone("far", "a"), inZone("near", "b"), criticalNear("c"), criticalNear("d"));
    TrafficShares selection = inZoneNear(entries);
    assertThat(nodes(selection)).containsExactly("b", "a");
    assertThat(selection.near()).isEqualTo(1);
    assertThat(selection.share(0)).isEqualTo(1 / 3.0 / 0.7, offset(1e-9));
  }

  @Test
  void all_traffic_leaves_a_zone_without_a_healthy_instance() {
    TrafficShares selection = inZoneNear(List.of(inZone("far", "a"), criticalNear("b")));
    assertThat(nodes(selection)).containsExactly("a");
    assertThat(selection.near()).isZero();
  }

  @Test
  void a_caller_whose_zone_is_unknown_or_without_instances_uses_all() {
    List<ServiceEntry> entries = List.of(inZone("x", "a"), inZone("y", "b"));
    assertThat(inZoneNear(entries).size()).isEqualTo(2);
    SelectionPolicy policy = SelectionPolicy.builder().locality(Locality.SAME_ZONE).build();
    assertThat(
            InstanceSelector.select(entries, policy, SelectionContext.at(Instant.ofEpochMilli(NOW)))
                .size())
        .isEqualTo(2);
  }

  @Test
  void selection_by_rtt_keeps_only_the_instances_close_to_the_lowest_rtt() {
    Map<String, Double> seconds = Map.of("a", 0.050, "b", 0.010, "c", 0.014);
    RoundTrips roundTrips = node -> seconds.getOrDefault(node, Double.NaN);
    SelectionContext context =
        SelectionContext.builder(Instant.ofEpochMilli(NOW)).roundTrips(roundTrips).build();
    List<ServiceEntry> entries = List.of(on("a"), on("b"), on("c"), on("unknown"));
    SelectionPolicy policy =
        SelectionPolicy.builder().locality(Locality.SHORTEST_ROUND_TRIP).build();
    TrafficShares selection = InstanceSelector.select(entries, policy, context);
    assertThat(nodes(selection)).containsExactly("b", "c");
    assertThat(selection.validUntilEpochMillis()).isBetween(NOW + 1, NOW + 60_000);
    assertThat(
            nodes(
                entries.stream()
                    .sorted(roundTrips.nearestFirst(one -> one.node().name()))
                    .toList()))
        .containsExactly("b", "c", "a", "unknown");
  }

  @Test
  void estimates_that_change_in_the_middle_of_a_selection_or_of_a_sort_do_no_harm() {
    AtomicInteger asked = new AtomicInteger();
    RoundTrips restless = node -> asked.getAndIncrement() % 2 * 0.1;
    SelectionContext context =
        SelectionContext.builder(Instant.ofEpochMilli(NOW)).roundTrips(restless).build();
    SelectionPolicy policy =
        SelectionPolicy.builder().locality(Locality.SHORTEST_ROUND_TRIP).build();

    List<ServiceEntry> entries = many(101);
    assertThat(InstanceSelector.select(entries, policy, context).size()).isEqualTo(51);
    assertThat(asked).hasValue(101);
    assertThat(entries.stream().sorted(restless.nearestFirst(one -> one.node().name())))
        .hasSize(101);
    assertThat(asked).hasValue(202);
  }

  // Subset.

  @Test
  void each_caller_has_its_own_small_subset_and_keeps_it_when_others_go() {
    List<ServiceEntry> entries = new ArrayList<>(many(200));
    SelectionPolicy policy = SelectionPolicy.builder().maxSubsetSize(10).build();
    SelectionContext caller =
        SelectionContext.builder(Instant.ofEpochMilli(NOW)).caller("caller-1").build();
    List<String> mine = nodes(InstanceSelector.select(entries, policy, caller));
    assertThat(mine).hasSize(10).isSorted();
    entries.removeIf(e -> e.node().name().equals(mine.get(0)));
    List<String> after = nodes(InstanceSelector.select(entries, policy, caller));
    assertThat(after).hasSize(10).containsAll(mine.subList(1, 10));
    SelectionContext other =
        SelectionContext.builder(Instant.ofEpochMilli(NOW)).caller("caller-2").build();
    assertThat(nodes(InstanceSelector.select(entries, policy, other))).isNotEqualTo(after);
  }

  @Test
  void the_subsets_of_many_callers_use_every_instance() {
    List<ServiceEntry> entries = many(100);
    Set<String> used = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      SelectionContext caller =
          SelectionContext.builder(Instant.ofEpochMilli(NOW)).caller("c" + i).build();
      used.addAll(
          nodes(
              InstanceSelector.select(
                  entries, SelectionPolicy.builder().maxSubsetSize(10).build(), caller)));
    }
    assertThat(used).hasSize(100);
  }

  // The result.

  @Test
  void shuffled_puts_heavier_ones_first_more_often_and_never_one_twice() {
    TrafficShares selection = select(weighing(1, "a"), weighing(3, "b"), weighing(1, "c"));
    long seed = RandomSeed.next();
    Random random = new Random(seed);
    int first = 0;
    for (int i = 0; i < 10_000; i++) {
      List<String> order = nodes(selection.shuffled(2, random));
      assertThat(order).hasSize(2).doesNotHaveDuplicates();
      first += order.get(0).equals("b") ? 1 : 0;
    }
    assertThat(first / 10_000.0).as("seed %s", seed).isEqualTo(0.6, offset(0.03));
  }

  @Test
  void policies_out_of_range_are_refused_with_the_rule() {

    assertThatIllegalArgumentException()
        .isThrownBy(() -> SelectionPolicy.builder().maxSubsetSize(-1).build())
        .withMessageContaining("-1");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SelectionPolicy.builder().worstHealth(HealthStatus.CRITICAL).build());
  }

  private static TrafficShares select(ServiceEntry... entries) {
    return InstanceSelector.select(
        List.of(entries), DEFAULT, SelectionContext.at(Instant.ofEpochMilli(NOW)));
  }

  private static TrafficShares inZoneNear(List<ServiceEntry> entries) {
    return InstanceSelector.select(
        entries, SelectionPolicy.builder().locality(Locality.SAME_ZONE).build(), callerNear());
  }

  private static SelectionContext callerNear() {
    return SelectionContext.builder(Instant.ofEpochMilli(NOW)).zone("near").build();
  }

  private static ServiceEntry criticalNear(String node) {
    CheckReport down = CheckReport.builder("c", HealthStatus.CRITICAL).name("").build();
    return on(node, b -> b.zone("near").checkReports(List.of(down)));
  }

  private static ServiceEntry draining(String node, long until) {
    return on(node, b -> b.drainingUntil(Instant.ofEpochMilli(until)));
  }

  private static ServiceEntry weighing(int weight, String node) {
    return on(node, b -> b.weights(Weights.of(weight, 1)));
  }

  private static ServiceEntry warming(String node, long startedAt, Duration warmUp) {
    return on(node, b -> b.startedAt(Instant.ofEpochMilli(startedAt)).warmUp(warmUp));
  }
}
