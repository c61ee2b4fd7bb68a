package io.paceline.benchmarks.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Collects member events from every agent in a cluster and tracks each agent's current membership
 * view. Thread-safe.
 */
final class MemberViews {
  private final List<MemberEvent> all = new ArrayList<>();
  private final Map<String, MemberEvent> last = new HashMap<>(); // keyed by observer and subject

  synchronized void add(MemberEvent event) {
    all.add(event);
    last.put(key(event.observer(), event.subject()), event);
    notifyAll();
  }

  private static String key(String observer, String subject) {
    return observer + " of " + subject;
  }

  /** Clears an agent's view when the agent restarts. */
  synchronized void forget(String observer) {
    last.keySet().removeIf(key -> key.startsWith(observer + " of "));
  }

  /** Returns whether the observer last reported the member as alive. */
  synchronized boolean isUp(String observer, String subject) {
    MemberEvent latest = last.get(key(observer, subject));
    return latest != null && latest.type().isUp();
  }

  /** Returns whether the observer last reported the member as failed. */
  synchronized boolean isFailed(String observer, String subject) {
    MemberEvent latest = last.get(key(observer, subject));
    return latest != null && latest.type() == MemberEvent.Type.FAILED;
  }

  /** Returns the matching events since the given time, in arrival order. */
  synchronized List<MemberEvent> since(long nanos, Predicate<MemberEvent> filter) {
    return all.stream().filter(s -> s.atNanos() - nanos >= 0).filter(filter).toList();
  }

  /** Waits until the condition is true. Returns false on timeout. */
  synchronized boolean await(BooleanSupplier condition, Duration bound)
      throws InterruptedException {
    long deadlineNanos = System.nanoTime() + bound.toNanos();
    while (!condition.getAsBoolean()) {
      long leftNanos = deadlineNanos - System.nanoTime();
      if (leftNanos <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
    }
    return true;
  }
}
