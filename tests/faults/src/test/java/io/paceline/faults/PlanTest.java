package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.faults.Plan.Round;
import io.paceline.faults.Plan.Strike;
import io.paceline.faults.testbed.MemberHost.Role;
import io.paceline.faults.testbed.Mode;
import io.paceline.faults.testbed.Testbed;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlanTest {
  private static final Set<Mode> MODES = Set.of(Mode.FAKE_CLOCKS);

  private static List<Round> rounds(long seed, int count) {
    return Stream.generate(new Plan(seed, Set.of(), MODES)::next).limit(count).toList();
  }

  @Test
  void the_seed_decides_the_faults() {
    assertThat(rounds(1, 5)).isEqualTo(rounds(1, 5)).isNotEqualTo(rounds(2, 5));
  }

  @Test
  void fifteen_rounds_use_each_fault() {
    assertThat(rounds(1, 15).stream().flatMap(round -> round.strikes().stream()).map(Strike::fault))
        .contains(Fault.values());
  }

  @Test
  void each_datacenter_gets_a_pair_whose_first_fault_lasts_until_the_second_begins() {
    for (Round round : rounds(1, 30)) {
      assertThat(round.strikes()).hasSize(4);
      for (int i = 0; i < 4; i += 2) {
        Strike first = round.strikes().get(i);
        Strike second = round.strikes().get(i + 1);
        assertThat(second.datacenter()).isEqualTo(first.datacenter());
        assertThat(first.extension()).isGreaterThanOrEqualTo(second.delay());
      }
    }
  }

  @Test
  void no_two_faults_of_a_round_need_the_same_part() {
    for (Round round : rounds(2, 30)) {
      assertThat(round.strikes().stream().flatMap(Strike::parts)).doesNotHaveDuplicates();
    }
  }

  @Test
  void a_fault_that_the_modes_do_not_allow_is_rejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Plan(1, Set.of(Fault.CLOCK_JUMP), Set.of(Mode.DEFAULTS)))
        .withMessageContaining("clock-jump");
  }

  @Test
  void the_seed_of_the_only_datacenter_keeps_running_for_the_leak_check() {
    assertThat(new Plan(1, Set.of(), Set.of(Mode.ONE_DATACENTER)).faults())
        .contains(Fault.ALL_BUT_ONE_KILLED)
        .doesNotContain(Fault.DATACENTER_SHUT_DOWN, Fault.SEEDS_KILLED);
  }

  @Test
  void six_consecutive_seeds_have_each_mode() {
    assertThat(LongStream.range(71, 77).mapToObj(Mode::of).flatMap(Set::stream))
        .contains(Mode.values());
  }

  @Test
  void coverage_has_only_the_pairs_that_were_active_together() {
    Coverage coverage = new Coverage();
    Strike kill = strike(Fault.KILL, Testbed.PARIS);
    coverage.begin(kill);
    coverage.begin(strike(Fault.PARTITION, Testbed.PARIS));
    coverage.end(kill);
    coverage.begin(strike(Fault.PAUSE, Testbed.BERLIN));

    assertThat(coverage.describe(EnumSet.of(Fault.KILL, Fault.PARTITION, Fault.PAUSE, Fault.DEAF)))
        .isEqualTo(
            """
            injected 3 of 4 faults; not injected: deaf
            1 pairs overlapped: kill+partition
            """);
  }

  private static Strike strike(Fault fault, String datacenter) {
    return new Strike(fault, datacenter, List.of(Role.AGENT), Duration.ZERO, Duration.ZERO, 0);
  }
}
