package io.paceline.catalog;

import java.time.Duration;

/**
 * How much a catalog knows: whether what it shows is current, stale or unknown. Every source of a
 * catalog states it, and every {@link ServiceView} carries it. Only a current catalog can say that
 * a name does not exist.
 *
 * <p>Instances are immutable values. Only Paceline implements this interface.
 */
public interface Freshness {
  /** The source is in contact, and all that it has is shown. */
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

  /** The three states, the best first. */
  enum State {
    /** Changes arrive. What is not shown does not exist. */
    CURRENT,
    /** The data was current once, but some or all changes no longer arrive. */
    STALE,
    /** The data was never complete, or is no longer kept. What is shown may be only a part. */
    UNKNOWN
  }

  /** Returns whether the data is current, stale or unknown. */
  State state();

  /**
   * Returns why the data is not current, such as "datacenter paris is unreachable", or an empty
   * string if it is current. The text is meant for people, and may change in any release. It is
   * shown to clients of DNS and HTTP, so it is short and contains no secret.
   */
  String reason();

  /**
   * Returns whether the data is stale only because the changes of some members are missing. Those
   * of the others still arrive, so what is shown does not expire with its age.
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
   * Returns the freshness of an answer that needs two sources, which is the worse state. Of two
   * stale sources, it is the one that is not partial, or else the older one.
   */
  Freshness and(Freshness other);
}
