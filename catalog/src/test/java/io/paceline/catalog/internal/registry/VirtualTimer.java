package io.paceline.catalog.internal.registry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;

/**
 * A timer with virtual time, advanced by the test. Blocking tasks run immediately on the test's
 * thread unless the test holds them back.
 */
final class VirtualTimer implements CheckScheduler {
  private static final class Task {
    final long at;
    final long order;
    final Runnable action;
    boolean cancelled;

    Task(long at, long order, Runnable action) {
      this.at = at;
      this.order = order;
      this.action = action;
    }
  }

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(
          (a, b) -> a.at != b.at ? Long.compare(a.at - b.at, 0) : Long.compare(a.order, b.order));
  private long now = Long.MAX_VALUE - Duration.ofSeconds(30).toNanos(); // overflows during the test
  private long order;
  private boolean closed;

  /** Whether blocking tasks wait in {@link #held} instead of running. */
  boolean holds;

  final List<Runnable> held = new ArrayList<>();

  void pass(Duration time) {
    long end = now + time.toNanos();
    while (!tasks.isEmpty() && tasks.peek().at - end <= 0) {
      Task next = tasks.poll();
      now = next.at - now > 0 ? next.at : now;
      if (!next.cancelled) {
        next.action.run();
      }
    }
    now = end;
  }

  /** Simulates a process pause by advancing the clock without running any tasks. */
  void pause(Duration time) {
    now += time.toNanos();
  }

  /** Returns the number of scheduled tasks that have not been canceled. */
  long waiting() {
    return tasks.stream().filter(task -> !task.cancelled).count();
  }

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public boolean execute(Runnable task) {
    if (!closed) {
      add(0, task);
    }
    return !closed;
  }

  @Override
  public Pending schedule(long delayNanos, Runnable task) {
    Task added = add(delayNanos, task);
    return () -> added.cancelled = true;
  }

  private Task add(long delayNanos, Runnable action) {
    Task task = new Task(now + delayNanos, order++, action);
    tasks.add(task);
    return task;
  }

  @Override
  public void block(Runnable task) {
    if (holds) {
      held.add(task);
    } else {
      task.run();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
