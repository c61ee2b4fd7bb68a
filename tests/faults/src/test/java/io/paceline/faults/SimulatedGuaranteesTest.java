package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.SimulatedHistory.Distances;
import io.paceline.faults.check.GroundTruth;
import io.paceline.faults.check.Verdict;
import io.paceline.faults.check.WorkSubsides;
import io.paceline.faults.history.Fact;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.SeededRandom;
import io.paceline.testing.Extended;
import io.paceline.testing.Randomized;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks all six guarantees in the simulator, using the same checker as the real runs. Each seed
 * determines the cluster size, the round-trip times and the faults.
 */
class SimulatedGuaranteesTest {
  /**
   * The cluster sizes that consecutive seeds cycle through. Large clusters appear less often
   * because they are much slower to simulate.
   */
  private static final List<Integer> SIZES =
      List.of(
          2, 3, 12, 30, 100, 2, 3, 12, 3, 12, 2, 3, 12, 30, 3, 2, 3, 12, 3, 12, 2, 3, 12, 30, 3);

  @Randomized(rounds = 5, firstSeed = 100_000, budgetSeconds = 100)
  void the_guarantees_hold_for_2_to_100_members(long seed) {
    assertGuarantees(seed);
  }

  /** Shorter probe intervals must not weaken any bound, also in a cluster that mixes them. */
  @Randomized(rounds = 3, firstSeed = 100_000, budgetSeconds = 30)
  void the_guarantees_hold_with_faster_probes(long seed) {
    SeededRandom random = new SeededRandom(seed);
    List<Tuning> tunings =
        Stream.generate(() -> Duration.ofMillis(random.pick(List.of(100, 250, 1_000))))
            .map(Tuning.NONE::withProbeInterval)
            .limit(3)
            .toList();
    assertGuarantees(seed, tunings);
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "959058705635, a host reboots while its watcher is paused",
    "959058705720, a member that can only receive is paused",
    "571883184650, a peer has missed the same change of a returned owner",
    "15959, a broadcast arrives long before its owner",
    "13119, a member that can only receive loses its peers one by one",
    "16160, a member declares a peer dead long after its last ack",
    "21952, a host reboots before any peer suspects it",
    "18863, one peer is declared dead during a short pause of the other"
  })
  void the_guarantees_hold_for_seeds_that_once_failed(long seed, String situation) {
    Verdict verdict = Verdict.ofAnswers(new SimulatedHistory(seed, 3, Distances.NONE).facts());
    assertThat(verdict.timelines()).as(situation).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {100_067, 100_469})
  void a_member_that_was_cut_off_learns_of_the_failures_that_it_missed(long seed) {
    assertGuarantees(seed);
  }

  @Test
  void a_member_whose_peers_are_all_partitioned_is_cut_off_too() {
    assertGuarantees(921_972);
  }

  @Test
  @Extended
  void a_host_that_loses_power_after_a_sweep_of_99_peers_is_found_in_time() {
    assertGuarantees(950_154);
  }

  /** Twelve watch connections, whose end a partition has hidden, have yet to expire. */
  @Test
  @Extended
  void connections_that_outlive_a_partition_stay_within_the_tolerance() {
    assertGuarantees(921_579);
  }

  /** In the last seed, the member needs that period although its other peer is punctual. */
  @ParameterizedTest
  @ValueSource(longs = {700_061, 700_575, 701_231, 701_833, 702_501})
  void a_member_that_was_paused_notices_a_silent_peer_within_its_grace_period(long seed) {
    assertGuarantees(seed);
  }

  @Test
  void an_old_leave_from_a_paused_peer_does_not_hide_a_member_that_has_returned() {
    assertGuarantees(706_691);
  }

  @ParameterizedTest
  @ValueSource(longs = {100_129, 100_284, 100_657})
  @Extended
  void answers_recover_in_time_after_partitions(long seed) {
    assertGuarantees(seed);
  }

  private static void assertGuarantees(long seed) {
    assertGuarantees(seed, List.of(Tuning.NONE));
  }

  private static void assertGuarantees(long seed, List<Tuning> tunings) {
    int members = SIZES.get(Math.floorMod(seed, SIZES.size()));
    Distances distances = Distances.values()[Math.floorMod(seed, Distances.values().length)];
    List<Fact> history = new SimulatedHistory(seed, members, distances, tunings).facts();
    Verdict answers = Verdict.ofAnswers(history);
    // Count only actual violations. If a seed restarts every member, the leak check is
    // inconclusive, which shouldn't fail the test.
    List<String> ofProcesses = Verdict.ofProcesses(history).timelines();
    String timeline =
        Stream.concat(ofProcesses.stream(), answers.timelines().stream()).findFirst().orElse("");
    assertThat(answers.passed() && ofProcesses.isEmpty())
        .withFailMessage(
            "%s members, distances %s%n%s%s", members, distances, timeline, answers.summary())
        .isTrue();
    assertThat(new WorkSubsides().check(new GroundTruth(history)).gaps()).isEmpty();
  }
}
