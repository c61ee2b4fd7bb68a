package io.paceline.consul.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.consul.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The small clocks and counters that keep this module from being a nuisance. */
final class PacingTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long T0 = ManualClock.START;

  @Test
  void backoff_draws_from_nothing_to_a_ceiling_that_doubles_up_to_its_longest() {
    Backoff backoff =
        new Backoff(Duration.ofMillis(250), Duration.ofSeconds(30), new SplittableRandom(1));
    long ceiling = SECOND / 4;
    List<Long> late = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      long wait = backoff.nextNanos();
      assertThat(wait).isBetween(0L, Math.min(ceiling, 30 * SECOND));
      ceiling = Math.min(ceiling * 2, 30 * SECOND);
      if (i > 10) {
        late.add(wait);
      }
    }
    assertThat(late).anyMatch(wait -> wait < 5 * SECOND).anyMatch(wait -> wait > 25 * SECOND);
    backoff.reset();
    assertThat(backoff.nextNanos()).isLessThanOrEqualTo(SECOND / 4);
  }

  @Test
  void breaker_opens_for_5_s_then_twice_as_long_up_to_a_minute_and_closes_on_success() {
    CircuitBreaker breaker = new CircuitBreaker();
    long now = T0;
    for (long seconds : new long[] {5, 10, 20, 40, 60, 60}) {
      assertThat(breaker.allows(now)).isTrue();
      breaker.onFailure(now);
      assertThat(breaker.allows(now + seconds * SECOND - 1)).isFalse();
      now += seconds * SECOND;
    }
    assertThat(breaker.allows(now)).isTrue();
    breaker.onSuccess();
    breaker.onFailure(now);
    assertThat(breaker.remaining(now)).isEqualTo(5 * SECOND);
  }

  @Test
  void requests_that_fail_together_open_the_breaker_once() {
    CircuitBreaker breaker = new CircuitBreaker();
    for (int i = 0; i < 50; i++) {
      breaker.onFailure(T0 + i);
    }
    assertThat(breaker.remaining(T0)).isEqualTo(5 * SECOND);
  }
}
