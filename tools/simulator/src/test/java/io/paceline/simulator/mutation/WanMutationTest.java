package io.paceline.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.simulator.wan.WanSwarm;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that each checker in the multi-datacenter swarm test catches a corresponding injected
 * bug.
 */
@Extended
final class WanMutationTest {
  private static final String WAN = "io.paceline.wan.engine.";
  private static final int SEEDS = 500;

  @Test
  @Promise("X3")
  void nothing_returns() {
    find(
        "has returned",
        new Mutation(
            "a gateway responds from its own copy",
            WAN + "Upstream",
            "serve",
            Mutation.getsZeroFrom("needsFreshResponse")));
    find(
        "outlived",
        new Mutation(
            "stale copies stay", WAN + "FailoverPolicy", "hasExpired", Mutation.doesNothing()));
  }

  @Test
  void local_first() {
    find(
        "instead of the local",
        new Mutation(
            "local instances are ignored",
            "io.paceline.catalog.snapshot.Failover",
            "target",
            Mutation.listIsEmpty(0)));
    find(
        "instead of the nearest",
        new Mutation(
            "round trips are ignored", WAN + "Link", "distanceNanos", Mutation.doesNothing()));
  }

  @Test
  void equal_after_the_heal() {
    find(
        "after the heal",
        new Mutation("no standby serves", WAN + "Standby", "isActive", Mutation.doesNothing()));
  }

  @Test
  void stays_out() {

    find(
        "still links to",
        new Mutation(
            "links stay when the list changes",
            WAN + "Links",
            "isUnlisted",
            Mutation.doesNothing()));
  }

  @Test
  void no_false_negatives() {

    find(
        "false negative",
        new Mutation(
            "no name is listed", WAN + "ImportedServices", "reconcile", Mutation.doesNothing()));
  }

  /** Runs a swarm test and returns the failure report, or an empty string if it passed. */
  private record Failure(long seed) implements Supplier<String> {
    @Override
    public String get() {
      var report = new WanSwarm(seed, 3, 4, Duration.ofMinutes(1), null).run();
      return report.passed() ? "" : report.text();
    }
  }

  private static void find(String violation, Mutation mutation) {
    MutantLoader mutant = new MutantLoader(List.of(mutation));
    Optional<String> found =
        LongStream.rangeClosed(1, SEEDS)
            .mapToObj(seed -> mutant.run(new Failure(seed)))
            .filter(failure -> failure.contains(violation))
            .findFirst();

    assertThat(found).as("%s", mutation).isPresent();
    System.out.println(mutation + ": found by " + found.get().lines().findFirst().orElse(""));
  }
}
