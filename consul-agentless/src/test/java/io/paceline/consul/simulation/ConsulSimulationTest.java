package io.paceline.consul.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.simulation.Guarantees.Guarantee;
import io.paceline.consul.simulation.Guarantees.Violation;
import io.paceline.testing.Extended;
import io.paceline.testing.Randomized;
import io.paceline.testing.Suite;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the six guarantees for members that use Consul, with one {@link SimulatedRun} per seed. On
 * failure, prints the histories of the first few failing seeds. {@code -Dpaceline.seed=N} sets the
 * first seed, and {@code -Dpaceline.rounds=N} sets the number of seeds.
 */
final class ConsulSimulationTest {
  private static final int HISTORIES_MAX = 3;

  @Test
  @Randomized
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void the_guarantees_hold_under_overlapping_faults() {
    long first = Long.getLong("paceline.seed", 1);
    int rounds = Suite.rounds(2, 1_000);
    List<String> failures = new ArrayList<>();
    Set<String> pairs = new TreeSet<>();
    Set<Guarantee> examined = EnumSet.noneOf(Guarantee.class);
    for (long seed = first; seed < first + rounds; seed++) {
      SimulatedRun run = new SimulatedRun(seed, Bug.NONE);
      Optional<Violation> violation = run.run();
      if (violation.isPresent()) {
        if (failures.size() < HISTORIES_MAX) {
          System.out.println("seed " + seed + ":\n" + run.world.history());
        }
        failures.add("-Dpaceline.seed=" + seed + ": " + violation.get().getMessage());
      }
      pairs.addAll(run.faults.pairs());
      examined.addAll(run.guarantees.examined());
    }
    System.out.println(
        rounds + " seeds from " + first + " have overlapped " + pairs.size() + " pairs of faults");

    assertThat(failures).isEmpty();
    assertThat(examined)
        .contains(
            Guarantee.NO_FALSE_NEGATIVE, Guarantee.NO_DEAD_INSTANCE, Guarantee.ALWAYS_AN_ANSWER);
  }

  @Test
  @Extended
  void a_seed_reproduces_its_run() {
    for (long seed = 1; seed <= 2; seed++) {
      assertThat(history(seed)).isEqualTo(history(seed));
    }
  }

  private static String history(long seed) {
    SimulatedRun run = new SimulatedRun(seed, Bug.NONE);
    assertThat(run.run()).isEmpty();
    return run.world.history();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Extended
  void the_checker_finds_a_deliberate_bug(Bug bug) {
    boolean found =
        LongStream.rangeClosed(1, 20)
            .mapToObj(seed -> new SimulatedRun(seed, bug).run())
            .anyMatch(
                violation -> violation.filter(one -> one.guarantee == bug.breaks).isPresent());

    assertThat(found).as("a violation of %s", bug.breaks).isTrue();
  }
}
