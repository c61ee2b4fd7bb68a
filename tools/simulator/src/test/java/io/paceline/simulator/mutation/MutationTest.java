package io.paceline.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.swarm.OrdinaryLife;
import io.paceline.simulator.swarm.Swarm;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Validates the simulator by injecting bugs. Each bug must be caught by at least one seed. */
@Extended
class MutationTest {
  /** A starting seed that exposes the rarest bugs quickly. */
  private static final int FIRST_SEED = 695;

  /** The maximum number of seeds to try. Rare bugs show up only once in several hundred seeds. */
  private static final int SEEDS = 1_000;

  private static final MutantLoader UNMODIFIED = new MutantLoader(List.of());
  private static final Duration DURATION = Duration.ofSeconds(90);

  /**
   * Varies the cluster size by seed, since some bugs appear only in large clusters and others only
   * in small ones.
   */
  private static int nodes(long seed) {
    return seed % 5 == 0 ? 8 : 5;
  }

  /** Runs a swarm test and returns the failure report, or an empty string if it passed. */
  private record Failure(long seed) implements Supplier<String> {
    @Override
    public String get() {
      var report = new Swarm(seed, nodes(seed), DURATION, null).run();
      return report.passed() ? "" : report.text();
    }
  }

  /** Like {@link Failure}, for ordinary life. */
  private record LifeFailure(long seed) implements Supplier<String> {
    @Override
    public String get() {
      var report = new OrdinaryLife(seed, null).run();
      return report.passed() ? "" : report.text();
    }
  }

  @ParameterizedTest
  @MethodSource("io.paceline.simulator.mutation.Mutations#ofSwarm")
  void a_swarm_finds_a_bug(Mutation mutation) {
    requireFound(mutation, Failure::new);
  }

  @ParameterizedTest
  @MethodSource("io.paceline.simulator.mutation.Mutations#ofOrdinaryLife")
  void ordinary_life_finds_a_bug(Mutation mutation) {
    requireFound(mutation, LifeFailure::new);
  }

  private static void requireFound(Mutation mutation, LongFunction<Supplier<String>> run) {
    MutantLoader mutant = new MutantLoader(List.of(mutation));
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      String failure = mutant.run(run.apply(seed));
      if (!failure.isEmpty()) {
        System.out.println(mutation + ": found by " + failure.lines().findFirst().orElse(""));
        assertThat(UNMODIFIED.run(run.apply(seed))).as("the same seed without the bug").isEmpty();
        return;
      }
    }
    throw new AssertionError(mutation + ": not found by " + SEEDS + " seeds from " + FIRST_SEED);
  }
}
