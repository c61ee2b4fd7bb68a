package io.paceline.catalog.balancer;

/**
 * How a {@link ServiceChooser} picks one of the eligible instances. A call that has a {@linkplain
 * Routing#key(String) hash key} does not use the strategy.
 */
public enum Strategy {
  /**
   * Round robin that skips an instance when a better one is available. An instance is considered
   * worse if it has more outstanding calls, has stopped responding, or has significantly higher
   * latency or more errors than the others. If no instance stands out, or all are overloaded, this
   * behaves like {@link #ROUND_ROBIN}.
   */
  LEAST_LOADED,

  /**
   * Weighted round robin. Over any sequence of calls, each instance receives close to its share.
   */
  ROUND_ROBIN,

  /** Weighted random selection, which works best for callers that make few calls. */
  RANDOM
}
