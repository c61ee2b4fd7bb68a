package io.paceline.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** About three minutes with its start and its heal. The output has the timeline of a violation. */
@Extended
@Tag("faults")
class FaultInjectionIT {
  private static final String SEED = "75";

  /** As many as two minutes have room for. Longer runs inject all (README.md). */
  private static final String FAULTS =
      "kill,crash,leave,restart,reboot,pause,start-cut-off,new-address,full-disk,hanging-checks,"
          + "unique-names,rotate-key,wan-cut,rotate-certificates,consul-leader-killed";

  @Test
  void every_guarantee_holds_under_random_faults() {
    int exitCode =
        FaultInjection.run(
            "--seed=" + SEED,
            "--seconds=120",
            "--faults=" + FAULTS,
            "--jar=../../sidecar/target/paceline.jar",
            "--output=target/runs");

    assertThat(exitCode).as("the verdict; see violations.txt in tools/faults/target/runs").isZero();
  }
}
