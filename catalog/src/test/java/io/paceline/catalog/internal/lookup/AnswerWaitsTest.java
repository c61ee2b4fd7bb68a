package io.paceline.catalog.internal.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class AnswerWaitsTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final AtomicBoolean pending = new AtomicBoolean(true);
  private final AnswerWaits waits = new AnswerWaits(service -> pending.get());

  @Test
  void each_caller_waits_until_the_answer_or_its_own_deadline() {
    CompletableFuture<Void> patient = waits.await(Optional.of("web"), LONG);
    waits.await(Optional.of("web"), Duration.ofMillis(1)).join();
    assertThat(patient).isNotDone();

    pending.set(false);
    waits.onChange();
    assertThat(patient).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void cancelled_waits_do_not_count_toward_the_limit() {
    for (int i = 0; i <= AnswerWaits.MAX_WAITS; i++) {
      assertThat(waits.await(Optional.of("web"), LONG).cancel(false)).isTrue();
    }
  }
}
