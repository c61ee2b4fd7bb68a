package io.paceline.gossip.internal.swim;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A timer queue ordered by deadline, with ties broken in scheduling order. Deadlines are compared
 * by subtraction to tolerate clock wraparound. Not thread-safe.
 *
 * <p>Timers are stored in a sorted array with the earliest deadline last. An engine has about a
 * dozen timers and new ones are usually due soon, so an insertion shifts few elements. Even with
 * thousands of timers, shifting is cheaper than the cache misses that a heap would incur.
 */
public final class DeadlineQueue {
  /** The value that {@link #next} returns when no timer is set. */
  public static final long NONE = Long.MAX_VALUE;

  private static final int CAPACITY = 16;

  /** A handle for a scheduled timer. */
  public final class Timer {
    private final long atNanos;
    private @Nullable Action action;

    private Timer(long atNanos, Action action) {
      this.atNanos = atNanos;
      this.action = action;
    }

    /** Cancels the timer. Has no effect if it has already fired. */
    public void cancel() {
      if (action != null) {
        action = null;
        remove(this);
      }
    }

    /** Returns whether the timer has neither run nor been canceled. */
    public boolean isPending() {
      return action != null;
    }
  }

  /** The callback that runs when a timer fires. */
  @FunctionalInterface
  public interface Action {
    void run(long nowNanos);
  }

  private @Nullable Timer[] timers = new @Nullable Timer[CAPACITY];

  /**
   * The deadlines, parallel to {@code timers}. Kept in a separate contiguous array because
   * insertion only needs to read the deadlines.
   */
  private long[] times = new long[CAPACITY];

  private int size;

  /** The earliest deadline, cached because the engine reads it after every input. */
  private long next = NONE;

  public Timer at(long atNanos, Action action) {
    if (size == timers.length) {
      timers = Arrays.copyOf(timers, 2 * size);
      times = Arrays.copyOf(times, 2 * size);
    }
    int index = indexOf(atNanos);
    move(index, index + 1);
    Timer timer = new Timer(atNanos, action);
    timers[index] = timer;
    times[index] = atNanos;
    resize(size + 1);
    return timer;
  }

  /**
   * Returns the insertion index for a new timer, which is after all timers with later deadlines and
   * before any with the same deadline.
   */
  private int indexOf(long atNanos) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (times[middle] - atNanos > 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private void remove(Timer timer) {
    int index = indexOf(timer.atNanos);
    while (timers[index] != timer) {
      index++;
    }
    move(index + 1, index);
    timers[size - 1] = null;
    resize(size - 1);
  }

  /** Shifts all timers from the given index onward. */
  private void move(int from, int to) {
    System.arraycopy(timers, from, timers, to, size - from);
    System.arraycopy(times, from, times, to, size - from);
  }

  private void resize(int newSize) {
    size = newSize;
    next = newSize == 0 ? NONE : times[newSize - 1];
  }

  /** Returns when the next timer is due, or {@link #NONE}. */
  public long next() {
    return next;
  }

  /**
   * Runs all due timers in order, including any that are scheduled during this call and are already
   * due.
   */
  public void run(long nowNanos) {
    while (size > 0 && next - nowNanos <= 0) {
      Timer due = timers[size - 1];
      timers[size - 1] = null;
      resize(size - 1);
      if (due != null && due.action != null) {
        Action action = due.action;
        due.action = null;
        action.run(nowNanos);
      }
    }
  }
}
