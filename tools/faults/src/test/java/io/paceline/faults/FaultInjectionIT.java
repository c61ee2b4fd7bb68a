package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import org.junit.jupiter.api.Test;

/** About three minutes with its start and its heal. The output has the timeline of a violation. */
@Interop
class FaultInjectionIT {
  /** A short run has time for only a part of the faults, so the seed is chosen for its variety. */
  private static final String SEED = "20";

  @Test
  void every_guarantee_holds_under_random_faults() {
    int exitCode =
        FaultInjection.run(
            "--seed=" + SEED,
            "--seconds=120",
            "--jar=../../sidecar/target/paceline.jar",
            "--output=target/runs");

    assertThat(exitCode).as("the verdict; see violations.txt in tools/faults/target/runs").isZero();
  }
}
