package io.paceline.catalog.balancer;

/**
 * How a {@link ServiceChooser} picks one of the eligible instances. A call that has a {@linkplain
 * Routing#key(String) hash key} does not use the strategy.
 */
public enum Strategy {
  /**
   * Round robin that skips an instance when a better one is available. An instance is worse if it
   * has more outstanding calls, if it has stopped responding, or if it is significantly slower or
   * has significantly more errors than the others. Without such evidence, or while all instances
   * are overloaded, this is {@link #ROUND_ROBIN}.
   */
  LEAST_LOADED,

  /** A weighted round robin. In any sequence of choices, each instance stays close to its share. */
  ROUND_ROBIN,

  /** Weighted random selection, which works best for callers that make few calls. */
  RANDOM
}
