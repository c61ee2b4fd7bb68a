package io.paceline.simulator.scale;

import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import io.paceline.simulator.report.Samples;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Measures how long changes of one kind take to reach the last member. It waits for the members
 * that ran when the change was made and still do.
 */
final class Convergence {
  private static final Duration RESOLUTION = Duration.ofMillis(10);

  private final Simulation simulation;
  private final List<Duration> times = new ArrayList<>();
  private int begun;

  Convergence(Simulation simulation) {
    this.simulation = simulation;
  }

  /** A change was made just now. */
  void begin(Predicate<VirtualNode> knows) {
    begun++;
    poll(simulation.now(), new ArrayDeque<>(simulation.nodes()), knows);
  }

  private void poll(Duration start, Deque<VirtualNode> awaited, Predicate<VirtualNode> knows) {
    while (!awaited.isEmpty() && (!awaited.element().isUp() || knows.test(awaited.element()))) {
      awaited.remove();
    }
    if (awaited.isEmpty()) {
      times.add(simulation.now().minus(start));
    } else {
      simulation.schedule(RESOLUTION, () -> poll(start, awaited, knows));
    }
  }

  boolean isComplete() {
    return times.size() == begun;
  }

  Samples seconds() {
    return Samples.of(times.stream().mapToDouble(time -> time.toNanos() / 1e9));
  }
}
