package io.paceline.catalog.selection;

import io.paceline.hash.StableHash;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Picks one instance of a {@link Selection}. The built-in strategies are safe for use by many
 * threads and allocate nothing. Use one object per service, because round robin is stateful.
 */
@FunctionalInterface
public interface Strategy {
  /**
   * Returns the index of the chosen instance.
   *
   * @param selection not empty
   * @param loads what the caller observed
   * @param key the request's routing key; only {@link #rendezvousHash} uses it
   */
  int choose(Selection selection, Loads loads, String key);

  /** Weighted round robin: in any sequence of choices, each instance stays close to its share. */
  static Strategy roundRobin() {
    return Strategies.roundRobin(ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE));
  }

  /** Weighted random selection. Best for callers that make few calls. */
  static Strategy randomWeighted() {
    return Strategies.randomWeighted(ThreadLocalRandom::current);
  }

  /**
   * The less loaded of two random instances (Mitzenmacher's power of two choices; Envoy: least
   * request). The load is the number of outstanding calls that the caller has reported; see {@link
   * Chosen#begin}. They count more the longer the instance has answered none, so a frozen instance
   * is avoided long before a timeout.
   */
  static Strategy leastLoaded() {
    return Strategies.leastLoaded(ThreadLocalRandom::current);
  }

  /** Every caller maps the same key to the same instance while that instance is available. */
  static Strategy rendezvousHash() {
    return (selection, loads, key) -> selection.rendezvous(StableHash.of(key));
  }
}
