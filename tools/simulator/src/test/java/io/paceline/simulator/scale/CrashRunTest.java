package io.paceline.simulator.scale;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Checks the crash detection targets (rule S1) in virtual time. The cluster is large enough that a
 * crash report needs several hops to reach every member.
 */
final class CrashRunTest {
  @Test
  void watches_hide_a_killed_member_within_half_a_second() {
    CrashRun.Hidden with = CrashRun.kills(1, 150, true);
    assertThat(with.refused()).isLessThan(Duration.ofMillis(100));
    assertThat(with.silent()).isLessThan(Duration.ofMillis(500));
    assertThat(CrashRun.kills(1, 150, false).refused()).isGreaterThan(Duration.ofSeconds(4));
  }

  @Test
  void watches_add_at_most_a_tenth_to_the_idle_traffic() {
    CrashRun.Idle with = CrashRun.idle(1, 50, true);
    CrashRun.Idle without = CrashRun.idle(1, 50, false);
    assertThat(with.packetsPerSecond() / without.packetsPerSecond()).isBetween(1.0, 1.1);
    assertThat(with.bytesPerSecond() / without.bytesPerSecond()).isLessThan(1.1);
  }
}
