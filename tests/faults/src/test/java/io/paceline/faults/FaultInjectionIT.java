package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects every fault that the default modes allow. If a guarantee is violated, the output includes
 * a timeline.
 */
@Extended
@Tag("faults")
class FaultInjectionIT {
  private static final String SEED = "72";

  @Test
  void every_guarantee_holds_under_random_faults() {
    assertPasses("--modes=defaults");
  }

  @Test
  void every_guarantee_holds_with_delay() {
    assertPasses("--modes=delay");
  }

  private static void assertPasses(String modes) {
    int exitCode =
        FaultInjection.run(
            "--seed=" + SEED,
            modes,
            "--jar=../../sidecar/target/paceline.jar",
            "--output=target/runs");

    assertThat(exitCode).as("the verdict; see violations.txt in tests/faults/target/runs").isZero();
  }
}
