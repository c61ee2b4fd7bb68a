package io.paceline.consul.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BlockingWaitTest {
  private static final long SECOND = 1_000_000_000L;

  private final BlockingWait wait = new BlockingWait(Duration.ofMinutes(5));

  private void cut(long fromSecond, long toSecond) {
    wait.onEarlyFailure(fromSecond * SECOND, toSecond * SECOND);
  }

  private Duration waitAt(long second) {
    return wait.get(second * SECOND);
  }

  @Test
  void shortened_wait_lasts_10_minutes_and_twice_as_long_if_the_proxy_cuts_again() {
    cut(0, 30);
    cut(30, 60);
    assertThat(waitAt(659)).hasSeconds(24);
    assertThat(waitAt(660)).hasMinutes(5);

    cut(660, 690);
    assertThat(waitAt(1_889)).hasSeconds(24);
    assertThat(waitAt(1_890)).hasMinutes(5);
  }

  @Test
  void two_disconnects_in_a_row_after_the_same_time_shorten_the_wait() {
    cut(0, 30);
    wait.onResponse(30 * SECOND, 31 * SECOND);
    assertThat(waitAt(120)).hasMinutes(5);

    cut(31, 61);
    assertThat(waitAt(120)).hasSeconds(24);
  }

  @Test
  void wait_is_not_shortened_below_10_s() {
    cut(0, 6);
    cut(6, 12);

    assertThat(waitAt(120)).hasSeconds(10);
  }

  @Test
  void server_that_goes_down_does_not_shorten_the_wait() {
    cut(0, 30);
    cut(0, 30);
    cut(30, 31);
    cut(31, 32);

    assertThat(waitAt(120)).hasMinutes(5);
  }

  @Test
  void long_successful_query_resets_the_count_of_disconnects() {
    cut(0, 30);
    wait.onResponse(30 * SECOND, 90 * SECOND);
    cut(90, 120);

    assertThat(waitAt(120)).hasMinutes(5);
  }

  @Test
  void wait_is_short_after_several_abandoned_queries_and_grows_back() {
    wait.onAbandoned(0);
    assertThat(waitAt(0)).hasMinutes(5);

    for (int i = 0; i < 10; i++) {
      wait.onAbandoned(0);
    }
    assertThat(waitAt(0)).hasSeconds(30);
    assertThat(waitAt(100)).hasSeconds(100);
    assertThat(waitAt(400)).hasMinutes(5);
  }
}
