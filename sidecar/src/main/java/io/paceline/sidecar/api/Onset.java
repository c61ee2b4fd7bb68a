package io.paceline.sidecar.api;

import java.time.Instant;
import java.util.Comparator;

/**
 * When a state began, by this agent's clock.
 *
 * @param isFirstSight whether the agent found the state already there, so that it may be older
 */
record Onset(Instant at, boolean isFirstSight) {
  static final Comparator<Onset> OLDEST_FIRST =
      Comparator.comparing(Onset::at).thenComparing(onset -> !onset.isFirstSight());

  /** Returns the time of a change that the agent has watched. */
  static Onset observed(Instant at) {
    return new Onset(at, false);
  }
}
