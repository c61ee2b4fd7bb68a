package io.paceline.http.internal.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class ThrottleTest {
  private record Timer(long dueNanos, Runnable task) {}

  private final Deque<Timer> timers = new ArrayDeque<>();
  private long now;
  private int runs;
  private Duration cost = Duration.ofMillis(20);
  private Runnable duringRun = () -> {};

  private final Throttle throttle =
      new Throttle(
          () -> {
            runs++;
            now += cost.toNanos();
            duringRun.run();
          },
          () -> now,
          (pause, task) -> timers.add(new Timer(now + pause.toNanos(), task)));

  private void pass(Duration time) {
    now += time.toNanos();
    while (!timers.isEmpty() && timers.peek().dueNanos() <= now) {
      timers.remove().task().run();
    }
  }

  @Test
  void a_short_burst_runs_at_once() {
    for (int i = 1; i <= 5; i++) {
      throttle.request();
      assertThat(runs).isEqualTo(i);
    }
  }

  @Test
  void steady_requests_take_a_tenth_of_the_time() {
    while (now < Duration.ofSeconds(100).toNanos()) {
      throttle.request();
      pass(Duration.ofMillis(1));
    }
    assertThat(cost.multipliedBy(runs)).isBetween(Duration.ofSeconds(9), Duration.ofMillis(10_200));
  }

  @Test
  void requests_during_a_pause_lead_to_one_run_within_the_longest_pause() {
    cost = Duration.ofMinutes(1);
    throttle.request();
    throttle.request();
    throttle.request();
    assertThat(runs).isEqualTo(1);

    pass(Throttle.MAX_PAUSE);
    assertThat(runs).isEqualTo(2);
    pass(Duration.ofHours(1));
    assertThat(runs).isEqualTo(2);
  }

  @Test
  void a_request_during_a_run_is_not_lost() {
    duringRun =
        () -> {
          duringRun = () -> {};
          throttle.request();
        };
    throttle.request();
    pass(Duration.ZERO);
    assertThat(runs).isEqualTo(2);
  }
}
