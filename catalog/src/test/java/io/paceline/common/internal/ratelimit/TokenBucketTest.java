package io.paceline.common.internal.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
  private static final long SECOND = 1_000_000_000;

  /**
   * Starts just before overflow, because the JVM's clock has an arbitrary origin and may wrap
   * around.
   */
  private static final long START = Long.MAX_VALUE - SECOND / 2;

  private final TokenBucket limit = new TokenBucket(200);

  private long taken(long sinceStartNanos, int attempts) {
    long nowNanos = START + sinceStartNanos;
    return IntStream.range(0, attempts).filter(i -> limit.tryTake(nowNanos)).count();
  }

  @Test
  void an_idle_bucket_holds_at_most_one_second_of_tokens() {
    assertThat(taken(0, 1_000)).isEqualTo(200);
    assertThat(taken(SECOND, 1_000)).isEqualTo(200);
    assertThat(taken(100 * SECOND, 1_000)).isEqualTo(200);
  }

  @Test
  void it_is_refilled_evenly() {
    taken(0, 200);
    assertThat(taken(SECOND / 200 - 1, 5)).isZero();
    assertThat(taken(SECOND / 200, 5)).isEqualTo(1);
    assertThat(taken(SECOND / 200 + SECOND / 2, 1_000)).isEqualTo(100);
  }

  @Test
  void a_clock_that_steps_back_refills_nothing() {
    taken(0, 200);
    assertThat(taken(-SECOND, 5)).isZero();
  }

  @Test
  void bucket_allows_its_burst_at_once_and_then_its_rate() {
    TokenBucket bucket = new TokenBucket(1, 2);
    assertThat(bucket.reserve(0)).isZero();
    assertThat(bucket.reserve(0)).isZero();
    assertThat(bucket.reserve(0)).isEqualTo(SECOND);
    assertThat(bucket.reserve(SECOND)).isEqualTo(SECOND);
    assertThat(bucket.reserve(10 * SECOND)).isZero();
    assertThat(bucket.tryTake(10 * SECOND)).isTrue();
    assertThat(bucket.tryTake(10 * SECOND)).isFalse();
  }

  @Test
  void a_debt_is_repaid_within_a_tenth_of_a_second() {
    limit.charge(START, 1_000_000);
    assertThat(limit.hasCredit(START + SECOND / 10)).isFalse();
    assertThat(limit.hasCredit(START + SECOND / 10 + 1)).isTrue();
  }
}
