package io.paceline.catalog;

import java.time.Duration;

/**
 * Indicates whether a catalog's data is current, stale or unknown. Every source of a catalog
 * reports its freshness, and every {@link ServiceView} carries one. Only a current catalog can say
 * that a name does not exist.
 *
 * <p>Instances are immutable values. Only Paceline implements this interface.
 */
public interface Freshness {
  /** The freshness of data that is complete, and whose source is reachable. */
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
    /** Changes are arriving, so an instance that is not shown does not exist. */
    CURRENT,
    /** The data is usable, but some or all changes do not arrive. */
    STALE,
    /**
     * The data was never fully loaded, or has been discarded. The instance list may be incomplete.
     */
    UNKNOWN
  }

  /** Returns whether the data is current, stale or unknown. */
  State state();

  /**
   * Returns why the data is not current, such as "datacenter paris is unreachable", or an empty
   * string if it is current. The text is human-readable and may change in any release. It is shown
   * to DNS and HTTP clients, so it is short and contains no secret.
   */
  String reason();

  /**
   * Returns whether the data is stale only because the changes of some members are missing. The
   * other members' changes still arrive, so partial data does not expire as it ages.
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

  /** Returns how long ago stale data was last current, or zero if the data is not stale. */
  default Duration age() {
    return ageAt(System.nanoTime());
  }

  /** Returns the {@link #age} at the given value of {@link System#nanoTime}. */
  Duration ageAt(long nowNanos);

  /**
   * Returns the freshness of a result that depends on two sources, which is the worse of the two.
   * If both are stale, a freshness that is not partial counts as worse than a partial one. If that
   * is a tie, the older one is worse.
   */
  Freshness and(Freshness other);
}
