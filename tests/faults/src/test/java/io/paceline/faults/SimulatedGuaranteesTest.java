package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.faults.check.Verdict;
import io.paceline.faults.history.Fact;
import io.paceline.testing.Randomized;
import io.paceline.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the guarantees about answers in the simulator, with the checker of the real runs. {@code
 * -Dpaceline.seed=N} sets the first seed, and {@code -Dpaceline.rounds=N} the number of seeds.
 * Every build runs the first seeds, and the extended suite fresh ones.
 */
@Randomized
class SimulatedGuaranteesTest {
  private static final int SEEDS = Suite.rounds(2, 500);

  @Test
  void the_guarantees_hold_for_three_members() {
    check(3, Verdict::ofAnswers);
  }

  /** The bounds of the first two guarantees are those of three members. */
  @Test
  void the_answers_of_five_members_become_current_and_complete() {
    check(5, Verdict::ofRecovery);
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "959058705635, a host reboots while its watcher is paused",
    "959058705720, a member that can only receive is paused",
    "571883184650, a peer has missed the same change of a returned owner",
    "15959, a broadcast arrives long before its owner",
    "13119, a member that can only receive loses its peers one by one",
    "16160, a member declares a peer dead long after its last ack",
    "21952, a host reboots before any peer suspects it"
  })
  void the_guarantees_hold_for_seeds_that_once_failed(long seed, String situation) {
    Verdict verdict = Verdict.ofAnswers(new SimulatedHistory(seed, 3).facts());
    assertThat(verdict.timelines()).as(situation).isEmpty();
  }

  private static void check(int members, Function<List<Fact>, Verdict> checker) {
    long fresh = ThreadLocalRandom.current().nextLong(1L << 40);
    long first = Long.getLong("paceline.seed", Suite.EXTENDED.isRunning() ? fresh : 1);
    System.out.println("guarantees of " + members + " members, from the seed " + first);
    List<String> failures = new ArrayList<>();
    for (long seed = first; seed < first + SEEDS; seed++) {
      Verdict verdict = checker.apply(new SimulatedHistory(seed, members).facts());
      if (!verdict.passed()) {
        String timeline = verdict.timelines().stream().findFirst().orElse("");
        failures.add("seed " + seed + "\n" + timeline + verdict.summary());
      }
    }
    assertThat(failures).isEmpty();
  }
}
