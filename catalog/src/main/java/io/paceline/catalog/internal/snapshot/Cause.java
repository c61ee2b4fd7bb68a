package io.paceline.catalog.internal.snapshot;

import io.paceline.catalog.Freshness;
import java.time.Duration;

/**
 * Why data is not current. Every {@link Freshness} other than {@link Freshness#CURRENT} is created
 * here. Code should branch on the cause; the {@linkplain Freshness#reason reason} is only shown to
 * users.
 */
public enum Cause {
  /** The data is being loaded and should arrive shortly. */
  LOADING,
  /** The data is loaded on demand and has not been loaded yet. */
  NOT_LOADED,
  /** The source or the data's owner is not responding or has denied read access. */
  UNAVAILABLE,
  /** The source is responding but may be missing some data. */
  INCOMPLETE,
  /** The data exceeds a limit. */
  LIMIT,
  /** The local member has left or stopped. */
  STOPPED;

  /**
   * Returns an unknown freshness with this cause, for data that was never fully loaded or has been
   * discarded.
   */
  public Freshness unknown(String reason) {
    return new NotCurrent(this, Freshness.State.UNKNOWN, reason, 0, false, false);
  }

  /**
   * Returns a stale freshness with this cause, for data that is no longer current.
   *
   * @param sinceNanos when the data was last known to be current, as measured by {@link
   *     System#nanoTime}
   */
  public Freshness stale(long sinceNanos, String reason) {
    return new NotCurrent(this, Freshness.State.STALE, reason, sinceNanos, false, false);
  }

  /** Like {@link #stale}, for data that {@linkplain Freshness#isPartial is partial}. */
  public Freshness partial(long sinceNanos, String reason) {
    return new NotCurrent(this, Freshness.State.STALE, reason, sinceNanos, true, false);
  }

  /**
   * Like {@link #partial}, for a member that has stopped waiting for its first complete catalog and
   * serves what it has.
   */
  public Freshness neverComplete(long sinceNanos, String reason) {
    return new NotCurrent(this, Freshness.State.STALE, reason, sinceNanos, true, true);
  }

  /** Returns whether any part of the data is marked as {@link #neverComplete}. */
  public static boolean wasNeverComplete(Freshness freshness) {
    return freshness instanceof NotCurrent notCurrent && notCurrent.neverComplete;
  }

  /** Returns whether the given freshness has this cause. */
  public boolean explains(Freshness freshness) {
    return freshness instanceof NotCurrent notCurrent && notCurrent.cause == this;
  }

  private record NotCurrent(
      Cause cause,
      Freshness.State state,
      String reason,
      long sinceNanos,
      boolean isPartial,
      boolean neverComplete)
      implements Freshness {

    @Override
    public Duration ageAt(long nowNanos) {
      return isStale() ? Duration.ofNanos(nowNanos - sinceNanos) : Duration.ZERO;
    }

    @Override
    public Freshness and(Freshness other) {
      if (!(other instanceof NotCurrent second)) {
        return this;
      }
      NotCurrent worse = second.isWorseThan(this) ? second : this;
      return neverComplete || second.neverComplete ? worse.asNeverComplete() : worse;
    }

    private NotCurrent asNeverComplete() {
      return new NotCurrent(cause, state, reason, sinceNanos, isPartial, true);
    }

    private boolean isWorseThan(NotCurrent other) {
      int order = state.compareTo(other.state);
      if (order == 0) {
        order = Boolean.compare(other.isPartial, isPartial);
      }
      return order > 0 || (order == 0 && sinceNanos - other.sinceNanos < 0);
    }

    @Override
    public String toString() {
      return (isStale() ? "stale: " : "unknown: ") + reason;
    }
  }
}
