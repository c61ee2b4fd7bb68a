package io.paceline.dns.internal.mdns;

import java.util.ArrayDeque;
import java.util.Deque;

/** A sliding-window rate limiter. Not thread-safe. */
final class RateWindow {
  private final int maxEvents;
  private final long periodMillis;
  private final Deque<Long> times = new ArrayDeque<>();

  RateWindow(int maxEvents, long periodMillis) {
    this.maxEvents = maxEvents;
    this.periodMillis = periodMillis;
  }

  void add(long now) {
    if (times.size() == maxEvents) {
      times.removeFirst();
    }
    times.addLast(now);
  }

  /** Returns the earliest time at which another event is allowed. */
  long next(long now) {
    return times.size() < maxEvents ? now : Math.max(now, times.getFirst() + periodMillis);
  }

  boolean isFull(long now) {
    return next(now) > now;
  }
}
