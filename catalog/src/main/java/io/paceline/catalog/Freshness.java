package io.paceline.catalog;

import java.time.Duration;

/**
 * Indicates whether a catalog's data is current, stale or unknown. Every catalog source and every
 * {@link ServiceView} reports its freshness. A negative lookup result is authoritative only if the
 * catalog is current.
 *
 * <p>Instances are immutable values. Only Paceline implements this interface.
 */
public interface Freshness {
  /** Indicates that the data is complete and its source is reachable. */
  Freshness CURRENT =
      new Freshness() {
        @Override
        public State state() {
          return State.CURRENT;
        }

        @Override
        public String reason() {
          return "";
        }

        @Override
        public boolean isPartial() {
          return false;
        }

        @Override
        public Duration ageAt(long nowNanos) {
          return Duration.ZERO;
        }

        @Override
        public Freshness and(Freshness other) {
          return other;
        }

        @Override
        public String toString() {
          return "current";
        }
      };

  /** The three states, from best to worst. */
  enum State {
    /** The data is up to date. If an instance is not listed, it does not exist. */
    CURRENT,
    /** The data is usable, but some or all updates are not being received. */
    STALE,
    /**
     * The data was never fully loaded, or has been discarded. The instance list may be incomplete.
     */
    UNKNOWN
  }

  /** Returns whether the data is current, stale or unknown. */
  State state();

  /**
   * Returns why the data is not current, such as "this member has left or stopped", or an empty
   * string if it is current. The text is human-readable and may change in any release. It is shown
   * to DNS and HTTP clients, so it is short and contains no secret.
   */
  String reason();

  /**
   * Returns whether the data is stale only because updates from some members are missing. Partial
   * data does not expire with age, because updates from the other members are still being received.
   */
  boolean isPartial();

  /** Returns whether the state is {@link State#CURRENT}. */
  default boolean isCurrent() {
    return state() == State.CURRENT;
  }

  /** Returns whether the state is {@link State#STALE}. */
  default boolean isStale() {
    return state() == State.STALE;
  }

  /** Returns whether the state is {@link State#UNKNOWN}. */
  default boolean isUnknown() {
    return state() == State.UNKNOWN;
  }

  /** Returns how long the data has been stale, or zero if it is not stale. */
  default Duration age() {
    return ageAt(System.nanoTime());
  }

  /** Returns the {@link #age} at the given value of {@link System#nanoTime}. */
  Duration ageAt(long nowNanos);

  /**
   * Returns the worse of this freshness and {@code other}, for results that depend on two sources.
   * If both are stale, fully stale data is worse than partially stale data. In a tie, the older
   * data is worse.
   */
  Freshness and(Freshness other);
}
