package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceEntry;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * An instance that a {@link ServiceChooser} chose. All callers of one instance share one object.
 * With the least-loaded strategy, report the start and end of each call; other strategies do not
 * need this.
 *
 * <pre>{@code
 * long begun = chosen.begin();
 * boolean ok = false;
 * try {
 *   call(chosen.entry().address());
 *   ok = true;
 * } finally {
 *   chosen.end(begun, ok);
 * }
 * }</pre>
 */
public final class Chosen {
  /** Made once, so that choosing allocates nothing. */
  final Optional<Chosen> present = Optional.of(this);

  private final ServiceEntry entry;
  private final Load load;
  private final LongSupplier nanoTime;

  Chosen(ServiceEntry entry, Load load, LongSupplier nanoTime) {
    this.entry = entry;
    this.load = load;
    this.nanoTime = nanoTime;
  }

  /** The instance. */
  public ServiceEntry entry() {
    return entry;
  }

  /** Records the start of a call. Pass the result to {@link #end} exactly once. */
  public long begin() {
    load.begin();
    return nanoTime.getAsLong();
  }

  /**
   * Records the end of a call. After a failure the instance ranks behind those without one, for 10
   * s or until a call succeeds. The failure also counts as a latency of at least 1 s.
   */
  public void end(long begun, boolean succeeded) {
    long now = nanoTime.getAsLong();
    load.end(now, now - begun, succeeded);
  }

  double cost() {
    return load.cost(nanoTime.getAsLong());
  }

  Load load() {
    return load;
  }

  /**
   * The load of one instance as seen by one caller: calls in flight and latency. The latency
   * estimate rises immediately and decays slowly (peak EWMA), so a stalling instance is avoided
   * after its first slow response. Safe for use by many threads.
   */
  static final class Load {
    /** How fast old observations lose their weight. */
    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A failure counts as this much latency, or else an instance that fails at once would look like
     * the fastest and draw all calls.
     */
    private static final double FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The cost of a recent failure: more than any latency, since a service may need over a second.
     */
    private static final double RECENT_FAILURE_COST = TimeUnit.DAYS.toNanos(365);

    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AtomicInteger underWay = new AtomicInteger();

    // Written together under the lock, read without: a mix is a slightly wrong estimate.
    private volatile double latencyNanos;
    private volatile long observedNanos;
    private volatile long failuresInARow;

    void begin() {
      underWay.incrementAndGet();
    }

    synchronized void end(long nowNanos, long tookNanos, boolean succeeded) {
      underWay.decrementAndGet();
      double sample = succeeded ? (double) tookNanos : Math.max((double) tookNanos, FAILURE_NANOS);
      double weight = weightOfThePast(nowNanos);
      double average = latencyNanos * weight + sample * (1 - weight);
      latencyNanos = latencyNanos == 0 ? sample : Math.max(sample, average);
      failuresInARow = succeeded ? 0 : recentFailures(nowNanos) + 1;
      observedNanos = nowNanos;
    }

    double cost(long nowNanos) {
      int calls = underWay.get();
      if (latencyNanos == 0) {
        return calls * FAILURE_NANOS; // latency unknown: measure it with one call, not a burst
      }
      return (calls + 1) * latencyNanos * weightOfThePast(nowNanos)
          + recentFailures(nowNanos) * RECENT_FAILURE_COST;
    }

    private long recentFailures(long nowNanos) {
      return nowNanos - observedNanos < RECENT_NANOS ? failuresInARow : 0;
    }

    private double weightOfThePast(long nowNanos) {
      return Math.exp(-Math.max(0, nowNanos - observedNanos) / DECAY_NANOS);
    }
  }
}
