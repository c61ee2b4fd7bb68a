package io.paceline.testing;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The event loop of a test that drives engines in one thread. Time jumps to the next scheduled
 * action or to the engines' next deadline. At the same instant, actions run in the order in which
 * they were scheduled. They run before the engines' timers, just as a real driver reads its sockets
 * first.
 */
public final class VirtualTime {
  private record Event(long atNanos, long order, Runnable action) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
  private final LongSupplier nextDeadline;
  private final Runnable onDeadline;
  private long nowNanos;
  private long order;

  /**
   * Creates a clock that advances only when it is run.
   *
   * @param nextDeadline supplies the time at which the first timer of any engine is due, or {@link
   *     Long#MAX_VALUE}
   * @param onDeadline runs all timers that are due
   */
  public VirtualTime(long startNanos, LongSupplier nextDeadline, Runnable onDeadline) {
    this.nowNanos = startNanos;
    this.nextDeadline = nextDeadline;
    this.onDeadline = onDeadline;
  }

  /** Returns the current time in nanoseconds. */
  public long now() {
    return nowNanos;
  }

  /** Schedules an action. */
  public void after(Duration delay, Runnable action) {
    events.add(new Event(nowNanos + delay.toNanos(), order++, action));
  }

  /** Advances time. */
  public void runFor(Duration time) {
    runUntil(() -> false, time);
  }

  /** Advances time until a condition holds, and returns false if the timeout comes first. */
  public boolean runUntil(BooleanSupplier condition, Duration timeout) {
    long endNanos = nowNanos + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      Event event = events.peek();
      long next =
          Math.min(nextDeadline.getAsLong(), event == null ? Long.MAX_VALUE : event.atNanos);
      if (next > endNanos) {
        nowNanos = endNanos;
        return condition.getAsBoolean();
      }
      nowNanos = Math.max(nowNanos, next);
      if (event != null && event.atNanos <= nowNanos) {
        events.remove().action.run();
      } else {
        onDeadline.run();
      }
    }
    return true;
  }
}
