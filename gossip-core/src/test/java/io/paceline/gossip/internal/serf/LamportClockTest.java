package io.paceline.gossip.internal.serf;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LamportClockTest {
  private static final long LIMIT = 1L << 62;

  private final LamportClock clock = new LamportClock(new LamportLimit());

  @Test
  void a_clock_starts_at_one() {
    assertThat(clock.time()).isEqualTo(1);
  }

  @Test
  void a_tick_returns_the_time_and_increments_it() {
    assertThat(clock.tick()).isEqualTo(1);
    assertThat(clock.time()).isEqualTo(2);
  }

  @Test
  void witnessing_the_same_or_a_later_time_moves_past_it() {
    clock.witness(0, 1);
    assertThat(clock.time()).isEqualTo(2);
    clock.witness(0, 20);
    assertThat(clock.time()).isEqualTo(21);
  }

  @Test
  void witnessing_an_earlier_time_changes_nothing() {
    clock.witness(0, 20);
    clock.witness(0, 19);
    assertThat(clock.time()).isEqualTo(21);
  }

  @Test
  void one_forged_message_cannot_wrap_the_clock() {
    assertThat(clock.witness(0, -1)).as("2^64 - 1 as an unsigned number").isFalse();
    assertThat(clock.witness(0, Long.MAX_VALUE)).isFalse();
    assertThat(clock.time()).isEqualTo(1);
  }

  @Test
  @Promise("G10")
  void a_clock_that_was_pushed_to_the_limit_can_go_on_counting() {
    assertThat(clock.witness(0, LIMIT + 1)).isFalse();
    assertThat(clock.witness(0, LIMIT)).isTrue();

    assertThat(clock.witness(1_000, clock.time())).isTrue();
  }

  @Test
  @Promise("G10")
  void a_member_that_starts_later_has_the_same_limit() {
    LamportLimit later = new LamportLimit();
    later.start(-77, Instant.ofEpochSecond(5));

    assertThat(later.admits(-77, LIMIT + 5_000_000)).isTrue();
    assertThat(later.admits(-77, LIMIT + 5_000_001)).isFalse();
  }
}
