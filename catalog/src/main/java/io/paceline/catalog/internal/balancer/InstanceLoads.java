package io.paceline.catalog.internal.balancer;

/** The load on each candidate instance, as observed by one caller. */
@FunctionalInterface
interface InstanceLoads {
  /** The minimum cost, for an idle instance that performs no worse than the others. */
  double IDLE = 1;

  /** Returns the relative cost of one more call to the instance at this index. */
  double cost(int index, long nowNanos);
}
