package io.paceline.gossip.internal.swim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.paceline.testing.Promise;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TuningTest {
  private static final SwimConfig LAN = SwimConfig.lan();
  private static final long MILLI = 1_000_000;

  @Test
  void the_profile_supplies_the_defaults() {
    assertThat(Tuning.NONE.probeIntervalNanos(LAN)).isEqualTo(1_000 * MILLI);
    assertThat(Tuning.NONE.probeTimeoutNanos(LAN)).isEqualTo(500 * MILLI);
    assertThat(Tuning.NONE.minSuspicionNanos(LAN, 5)).isEqualTo(4_000 * MILLI);
    assertThat(Tuning.NONE.minSuspicionNanos(SwimConfig.wideArea(), 5)).isEqualTo(30_000 * MILLI);
    assertThat(Tuning.NONE.minSuspicionNanos(SwimConfig.local(), 5)).isEqualTo(3_000 * MILLI);
    assertThat(Tuning.NONE.addedTo(Map.of())).isEmpty();
  }

  @Test
  @Promise("M23")
  void the_probe_timeout_follows_the_interval_but_the_suspicion_timeout_does_not() {
    Tuning fast = Tuning.NONE.withProbeInterval(ofMillis(250));
    assertThat(fast.probeTimeoutNanos(LAN)).isEqualTo(125 * MILLI);
    assertThat(fast.probeTimeoutNanos(SwimConfig.wideArea())).isEqualTo(150 * MILLI);
    assertThat(fast.minSuspicionNanos(LAN, 5)).isEqualTo(4_000 * MILLI);
  }

  @Test
  @Promise("M23")
  void the_suspicion_timeout_grows_with_the_cluster() {
    Tuning patient = Tuning.NONE.withSuspicionTimeout(ofSeconds(30));
    assertThat(patient.minSuspicionNanos(LAN, 10)).isEqualTo(30_000 * MILLI);
    assertThat(patient.minSuspicionNanos(LAN, 100)).isEqualTo(60_000 * MILLI);
  }

  @Test
  void rejects_values_outside_the_limits() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Tuning.NONE.withProbeInterval(ofMillis(99)))
        .withMessage("probe interval (99 ms) must be 100 ms to 5 s");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Tuning.NONE.withProbeInterval(ofMillis(5_001)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Tuning.NONE.withSuspicionTimeout(ofMillis(999)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Tuning.NONE.withSuspicionTimeout(ofSeconds(301)))
        .withMessage("suspicion timeout (301 s) must be 1 s to 5 min");
  }

  @Test
  void is_announced_in_tags_as_milliseconds() {
    Tuning tuning =
        Tuning.NONE.withProbeInterval(ofMillis(250)).withSuspicionTimeout(ofSeconds(30));
    Map<String, String> tags = tuning.addedTo(Map.of("role", "web"));
    assertThat(tags).isEqualTo(Map.of("role", "web", "pl_probe", "250", "pl_suspicion", "30000"));
    assertThat(Tuning.fromTags(tags)).isEqualTo(tuning);
    assertThat(Tuning.NONE.addedTo(tags)).containsOnlyKeys("role");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "99", "-5000", "2s", "300001", "99999999999999999999"})
  void ignores_a_tag_that_is_malformed_or_outside_the_limits(String value) {
    assertThat(Tuning.fromTags(Map.of("pl_probe", value, "pl_suspicion", value)))
        .isEqualTo(Tuning.NONE);
  }
}
