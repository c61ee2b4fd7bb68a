package io.paceline.catalog.balancer;

/**
 * How a {@link ServiceChooser} picks one of the eligible instances. A call that has a {@linkplain
 * Routing#key(String) hash key} does not use the strategy.
 */
public enum Strategy {
  /**
   * A round robin in which an instance loses its turn to a better one. An instance is worse if it
   * has more outstanding calls, if it has stopped responding, or if it is clearly slower or has
   * clearly more errors than the others. Without such evidence, or while all instances are
   * overloaded, this is {@link #ROUND_ROBIN}.
   */
  LEAST_LOADED,

  /** A weighted round robin. In any sequence of choices, each instance stays close to its share. */
  ROUND_ROBIN,

  /** A random choice by weight. It is best for callers that make few calls. */
  RANDOM
}
