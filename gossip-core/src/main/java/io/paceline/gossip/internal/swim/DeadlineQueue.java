package io.paceline.gossip.internal.swim;

import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * A timer queue ordered by deadline, with ties broken in scheduling order. Deadlines are compared
 * by subtraction to tolerate clock wraparound. Not thread-safe.
 */
public final class DeadlineQueue {
  /** The value that {@link #next} returns when no timer is set. */
  public static final long NONE = Long.MAX_VALUE;

  /** A handle for a scheduled timer. */
  public final class Timer {
    private final long atNanos;
    private final long number = scheduled++;
    private final Action action;

    private Timer(long atNanos, Action action) {
      this.atNanos = atNanos;
      this.action = action;
    }

    /** Cancels the timer. Has no effect if it has already fired. */
    public void cancel() {
      timers.remove(this);
    }

    /** Returns whether the timer has neither run nor been canceled. */
    public boolean isPending() {
      return timers.contains(this);
    }
  }

  /** The callback that runs when a timer fires. */
  @FunctionalInterface
  public interface Action {
    void run(long nowNanos);
  }

  private final NavigableSet<Timer> timers = new TreeSet<>(DeadlineQueue::compare);
  private long scheduled;

  private static int compare(Timer a, Timer b) {
    return Long.signum(a.atNanos == b.atNanos ? a.number - b.number : a.atNanos - b.atNanos);
  }

  public Timer at(long atNanos, Action action) {
    Timer timer = new Timer(atNanos, action);
    timers.add(timer);
    return timer;
  }

  /** Returns when the next timer is due, or {@link #NONE}. */
  public long next() {
    return timers.isEmpty() ? NONE : timers.first().atNanos;
  }

  /**
   * Runs all due timers in order, including any that are scheduled during this call and are already
   * due.
   */
  public void run(long nowNanos) {
    while (!timers.isEmpty() && next() - nowNanos <= 0) {
      Timer due = timers.first();
      timers.remove(due);
      due.action.run(nowNanos);
    }
  }
}
