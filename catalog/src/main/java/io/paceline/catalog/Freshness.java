package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import java.time.Duration;

/**
 * How much a catalog knows: whether what it shows is current, stale or unknown. Every source of a
 * catalog states it, and every {@link ServiceView} carries it. Only a current catalog can say that
 * a name does not exist. Immutable.
 */
@AutoValue
public abstract class Freshness {
  /** The source is in contact, and all that it has is shown. */
  public static final Freshness CURRENT = new AutoValue_Freshness(State.CURRENT, "", 0, false);

  /** The three states, the best first. */
  public enum State {
    /** Changes arrive. What is not shown does not exist. */
    CURRENT,
    /** The data was current once, but some or all changes no longer arrive. */
    STALE,
    /** The data was never complete, or is no longer kept. What is shown may be only a part. */
    UNKNOWN
  }

  Freshness() {}

  /**
   * Data that stopped being current, for implementations of a catalog.
   *
   * @param sinceNanos when it was last known to be current, as {@link System#nanoTime} counts
   * @param reason see {@link #reason}
   */
  public static Freshness stale(long sinceNanos, String reason) {
    return new AutoValue_Freshness(State.STALE, reason, sinceNanos, false);
  }

  /** Like {@link #stale}, for data that {@linkplain #isPartial is partial}. */
  public static Freshness partial(long sinceNanos, String reason) {
    return new AutoValue_Freshness(State.STALE, reason, sinceNanos, true);
  }

  /**
   * Data that is missing or incomplete, for implementations of a catalog.
   *
   * @param reason see {@link #reason}
   */
  public static Freshness unknown(String reason) {
    return new AutoValue_Freshness(State.UNKNOWN, reason, 0, false);
  }

  /** Whether the data is current, stale or unknown. */
  public abstract State state();

  /**
   * Why the data is not current, such as "datacenter paris is unreachable"; empty if it is current.
   * It is shown to clients of DNS and HTTP, so it is short and contains no secret.
   */
  public abstract String reason();

  abstract long sinceNanos();

  /**
   * Whether the data is stale only because the changes of some members are missing. Those of the
   * others still arrive, so what is shown does not expire with its age.
   */
  public abstract boolean isPartial();

  /** Whether the state is {@link State#CURRENT}. */
  public boolean isCurrent() {
    return state() == State.CURRENT;
  }

  /** Whether the state is {@link State#STALE}. */
  public boolean isStale() {
    return state() == State.STALE;
  }

  /** Whether the state is {@link State#UNKNOWN}. */
  public boolean isUnknown() {
    return state() == State.UNKNOWN;
  }

  /** How long ago stale data was last current, at the time of this call; otherwise zero. */
  public Duration age() {
    return ageAt(System.nanoTime());
  }

  /** The {@link #age} at a time of {@link System#nanoTime}, for code that is given its time. */
  public Duration ageAt(long nowNanos) {
    return isStale() ? Duration.ofNanos(nowNanos - sinceNanos()) : Duration.ZERO;
  }

  /**
   * The freshness of an answer that needs two sources: the worse state, and of two stale sources
   * the one that is not partial, or else the older one.
   */
  public Freshness and(Freshness other) {
    int order = other.state().compareTo(state());
    if (order == 0) {
      order = Boolean.compare(isPartial(), other.isPartial());
    }
    return order > 0 || (order == 0 && other.sinceNanos() - sinceNanos() < 0) ? other : this;
  }

  @Override
  public final String toString() {
    return switch (state()) {
      case CURRENT -> "current";
      case STALE -> "stale: " + reason();
      case UNKNOWN -> "unknown: " + reason();
    };
  }
}
