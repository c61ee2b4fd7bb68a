package io.paceline.common.internal.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private static final Duration FIRST = Duration.ofNanos(250);
  private static final Duration LONGEST = Duration.ofNanos(3_000);

  @Test
  void the_delay_doubles_up_to_the_longest_and_starts_again_after_a_reset() {
    Backoff backoff = Backoff.withoutJitter(FIRST, LONGEST);

    assertThat(next(backoff, 6)).containsExactly(250L, 500L, 1_000L, 2_000L, 3_000L, 3_000L);
    assertThat(backoff.hasReachedMax()).isTrue();
    backoff.reset();
    assertThat(backoff.hasReachedMax()).isFalse();
    assertThat(next(backoff, 2)).containsExactly(250L, 500L);
  }

  @Test
  void the_longest_delay_also_limits_the_first() {
    assertThat(Backoff.withoutJitter(Duration.ofSeconds(1), LONGEST).nextNanos()).isEqualTo(3_000);
  }

  @Test
  void full_jitter_waits_for_any_part_of_the_delay() {
    Backoff backoff = Backoff.withFullJitter(FIRST, LONGEST, new SplittableRandom(1));

    for (long delay : List.of(250L, 500L, 1_000L, 2_000L)) {
      assertThat(backoff.nextNanos()).isBetween(0L, delay);
    }
    assertThat(next(backoff, 1_000))
        .allMatch(wait -> wait >= 0 && wait <= 3_000)
        .anyMatch(wait -> wait < 500)
        .anyMatch(wait -> wait > 2_500);
  }

  private static List<Long> next(Backoff backoff, int count) {
    return Stream.generate(backoff::nextNanos).limit(count).toList();
  }
}
