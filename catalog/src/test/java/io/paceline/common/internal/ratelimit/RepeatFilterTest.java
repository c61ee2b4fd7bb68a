package io.paceline.common.internal.ratelimit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RepeatFilterTest {
  private static final long QUIET = RepeatFilter.QUIET_PERIOD.toNanos();

  private final RepeatFilter filter = new RepeatFilter();

  @Test
  void a_problem_that_lasts_is_new_only_once() {
    assertThat(LongStream.range(0, 1_000).filter(i -> filter.isNew(i * (QUIET - 1))))
        .containsExactly(0L);
  }

  @Test
  void a_problem_is_new_again_after_a_quiet_period_even_if_the_clock_wraps() {
    long start = Long.MAX_VALUE - 1;

    assertThat(filter.isNew(start)).isTrue();
    assertThat(filter.isNew(start + 2)).isFalse();
    assertThat(filter.isNew(start + 2 + QUIET)).isTrue();
  }

  @Test
  void a_problem_is_new_again_after_a_recovery() {
    assertThat(filter.isNew(0)).isTrue();
    filter.clear();

    assertThat(filter.isNew(1)).isTrue();
  }

  @Test
  void one_problem_does_not_hide_another() {
    assertThat(filter.isNew("refused", 0)).isTrue();
    assertThat(filter.isNew("timed out", 1)).isTrue();
    assertThat(filter.isNew("refused", 2)).isFalse();
  }

  @Test
  void exceptions_are_told_apart_by_their_origin_and_not_by_their_message() {
    assertThat(filter.isNew(rejection("one"), 0)).isTrue();
    assertThat(filter.isNew(rejection("two"), 0)).isFalse();
    assertThat(filter.isNew(new IllegalArgumentException("one"), 0)).isTrue();
  }

  @Test
  void a_wrapper_does_not_hide_the_difference_between_its_causes() {
    assertThat(filter.isNew(wrapped(rejection("one")), 0)).isTrue();
    assertThat(filter.isNew(wrapped(rejection("two")), 0)).isFalse();
    assertThat(filter.isNew(wrapped(new IllegalStateException()), 0)).isTrue();
  }

  @Test
  void a_flood_of_different_problems_is_limited_until_they_end() {
    assertThat(IntStream.range(0, 1_000).filter(i -> filter.isNew(i, 0)))
        .hasSize(RepeatFilter.MAX_PROBLEMS);
    assertThat(filter.isNew("later", QUIET)).isTrue();
  }

  @Test
  void a_full_heap_is_never_filtered() {
    Error full = new OutOfMemoryError();

    assertThat(filter.isNew(full, 0)).isTrue();
    assertThat(filter.isNew(full, 0)).isTrue();
  }

  private static Exception wrapped(Exception cause) {
    return new CompletionException(cause);
  }

  private static Exception rejection(String input) {
    return new IllegalArgumentException(input);
  }
}
