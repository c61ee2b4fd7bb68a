package io.paceline.consul.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.FakeConsul;
import io.paceline.consul.ManualClock;
import io.paceline.consul.config.RegistrationConfig;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

/** The load that many registering processes put on the servers, in virtual time. */
@Extended
final class MassRegistrationTest {
  private final ManualClock clock = new ManualClock();
  private final FakeConsul consul = new FakeConsul(clock);

  @Test
  void thousand_processes_come_back_at_no_more_than_200_puts_a_second_even_if_all_is_lost() {
    List<RegistrationLoop> loops = new ArrayList<>();
    PriorityQueue<long[]> due = new PriorityQueue<>((a, b) -> Long.signum(a[0] - b[0]));
    for (int i = 0; i < 1000; i++) {
      RegistrationConfig config =
          RegistrationConfig.builder("p" + i, "10.0.0.1").expectedProcesses(1000).build();
      RegistrationLoop process = new RegistrationLoop(consul.servers(i), config, clock.getAsLong());
      process.want(Map.of("a", ServiceInstance.builder("web").port(0).id("a").node("n").build()));
      loops.add(process);
      due.add(new long[] {clock.getAsLong(), i});
    }
    runAll(loops, due, Duration.ofSeconds(60));
    assertThat(loops).allMatch(RegistrationLoop::hasNode);

    consul.down = true;
    runAll(loops, due, Duration.ofMinutes(10));
    consul.down = false;
    consul.loseEverything();
    consul.putTimes.clear();
    runAll(loops, due, Duration.ofMinutes(3));
    assertThat(loops).allMatch(RegistrationLoop::hasNode);
    assertThat(consul.sessions()).isEqualTo(1000);
    assertThat(busiestSecond()).isLessThanOrEqualTo(200);
  }

  private void runAll(List<RegistrationLoop> loops, PriorityQueue<long[]> due, Duration time) {
    long end = clock.getAsLong() + time.toNanos();
    while (due.element()[0] - end < 0) {
      long[] next = due.remove();
      if (next[0] - clock.getAsLong() > 0) {
        clock.to(next[0]);
      }
      next[0] = loops.get((int) next[1]).tick(clock.getAsLong());
      due.add(next);
    }
    clock.to(end);
  }

  private long busiestSecond() {
    Map<Long, Long> perSecond = new HashMap<>();
    consul.putTimes.forEach(
        at -> perSecond.merge((at - ManualClock.START) / 1_000_000_000L, 1L, Long::sum));
    return perSecond.values().stream().mapToLong(Long::longValue).max().orElse(0);
  }
}
