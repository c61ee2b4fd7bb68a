package io.paceline.testing;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A single-threaded event loop for testing protocol engines in virtual time. The clock jumps
 * straight to the next scheduled action or engine deadline. Actions due at the same instant run in
 * FIFO order and before any engine timers, because a real driver also reads its sockets before it
 * fires timers.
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
   * Creates a clock that advances only during {@code runFor} and {@code runUntil}.
   *
   * @param nextDeadline supplies the earliest timer deadline across all engines, or {@link
   *     Long#MAX_VALUE} if there is none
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

  /** Advances time until the condition holds. Returns false if the timeout elapses first. */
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
