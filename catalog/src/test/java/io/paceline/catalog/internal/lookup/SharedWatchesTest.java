package io.paceline.catalog.internal.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedWatchesTest {
  private final List<Runnable> open = new ArrayList<>();
  private final SharedWatches shared =
      new SharedWatches(
          (_, onChange) -> {
            open.add(onChange);
            return () -> open.remove(onChange);
          });

  @Test
  void the_waiters_for_a_service_share_a_watch_that_ends_with_the_last_one() {
    AtomicInteger first = new AtomicInteger();
    AtomicInteger second = new AtomicInteger();
    Subscription early = shared.add("web", first::incrementAndGet);
    Subscription late = shared.add("WEB", second::incrementAndGet);
    assertThat(open).hasSize(1);
    assertThat(second).as("woken at once, for a change that it may have missed").hasValue(1);

    open.getFirst().run();
    early.close();
    early.close();
    open.getFirst().run();
    assertThat(first).hasValue(2);
    assertThat(second).hasValue(3);

    late.close();
    assertThat(open).isEmpty();
  }
}
