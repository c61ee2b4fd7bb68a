package io.paceline.consul.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ReconnectJitterTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long T0 = ManualClock.START;

  @Test
  void many_watches_that_break_within_a_second_come_back_over_5_s() {
    ReconnectJitter together = new ReconnectJitter(new SplittableRandom(2));
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      waits.add(together.onBroken(T0 + i));
    }
    assertThat(waits.subList(0, 10)).containsOnly(0L);
    assertThat(waits.subList(10, 50)).allMatch(wait -> wait > 0 && wait < 5 * SECOND);
    assertThat(together.onBroken(T0 + 2 * SECOND)).isZero();
  }
}
