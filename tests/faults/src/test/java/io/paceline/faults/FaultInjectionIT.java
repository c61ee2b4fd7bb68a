package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects random faults for six minutes. The {@code delay} mode has both near and distant members.
 * If a guarantee is violated, the output includes a timeline.
 */
@Extended
@Tag("faults")
class FaultInjectionIT {
  @Test
  void every_guarantee_holds_under_random_faults() {
    long seed = Long.getLong("paceline.seed", new SplittableRandom().nextLong(1_000_000));

    int exitCode =
        FaultInjection.run(
            "--seed=" + seed,
            "--seconds=360",
            seed % 2 == 0 ? "--modes=delay" : "--modes=delay,consul-then-gossip",
            "--jar=../../sidecar/target/paceline.jar",
            "--output=target/runs");

    assertThat(exitCode)
        .as("the verdict for -Dpaceline.seed=%s; the logs are in tests/faults/target/runs", seed)
        .isZero();
  }
}
