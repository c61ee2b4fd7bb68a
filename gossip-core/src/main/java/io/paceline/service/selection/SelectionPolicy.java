package io.paceline.service.selection;

import io.paceline.service.HealthStatus;
import java.time.Duration;

/**
 * The rules that make an instance eligible for new work. Immutable.
 *
 * @param worstHealth instances in worse health are excluded. The default is {@link
 *     HealthStatus#WARNING}; such instances use their warning weight
 * @param suspectsEjected whether to exclude instances whose owner is suspected by two members,
 *     provided they are less than half of the service. True by default; not used for Consul's DNS
 *     names
 * @param locality which instances are near; anywhere by default
 * @param roundTripTolerance how far a round trip may exceed the shortest and still count as near; 5
 *     ms by default. A higher value spreads the load but raises the median latency
 * @param spillBelowPercent the percentage of the near weight that must be eligible for all work to
 *     stay near, 0 to 100; 70 by default. Below it, work spills over proportionally: half of it at
 *     35 % with a threshold of 70. A higher value relieves a degraded zone sooner; with 0, work
 *     spills over only if no near instance is eligible
 * @param subsetMax the limit of near instances, and of far instances, that each caller uses, chosen
 *     by rendezvous hash of its name; 0, the default, for all. It bounds the connections between
 *     many callers and many instances
 */
public record SelectionPolicy(
    HealthStatus worstHealth,
    boolean suspectsEjected,
    Locality locality,
    Duration roundTripTolerance,
    int spillBelowPercent,
    int subsetMax) {
  /** Considers health, suspicion, weight, drain and warm-up, but not locality. */
  public static final SelectionPolicy DEFAULT =
      new SelectionPolicy(
          HealthStatus.WARNING, true, Locality.ANYWHERE, Duration.ofMillis(5), 70, 0);

  public SelectionPolicy {
    if (worstHealth == HealthStatus.CRITICAL) {
      throw new IllegalArgumentException("worst health (critical) must be passing or warning");
    }
    if (roundTripTolerance.isNegative()) {
      throw new IllegalArgumentException(
          "round trip tolerance (" + roundTripTolerance + ") must not be negative");
    }
    if (spillBelowPercent < 0 || spillBelowPercent > 100) {
      throw new IllegalArgumentException(
          "spill-over threshold (" + spillBelowPercent + ") must be 0 to 100 percent");
    }
    if (subsetMax < 0) {
      throw new IllegalArgumentException("subset (" + subsetMax + ") must not be negative");
    }
  }

  /** This policy with another {@link #worstHealth}: passing or warning. */
  public SelectionPolicy withWorstHealth(HealthStatus worst) {
    return new SelectionPolicy(
        worst, suspectsEjected, locality, roundTripTolerance, spillBelowPercent, subsetMax);
  }

  /** This policy with or without {@link #suspectsEjected}. */
  public SelectionPolicy withSuspectsEjected(boolean ejected) {
    return new SelectionPolicy(
        worstHealth, ejected, locality, roundTripTolerance, spillBelowPercent, subsetMax);
  }

  /** This policy with another {@link #locality}. */
  public SelectionPolicy withLocality(Locality preferred) {
    return new SelectionPolicy(
        worstHealth, suspectsEjected, preferred, roundTripTolerance, spillBelowPercent, subsetMax);
  }

  /** This policy with another {@link #roundTripTolerance}, zero or more. */
  public SelectionPolicy withRoundTripTolerance(Duration tolerance) {
    return new SelectionPolicy(
        worstHealth, suspectsEjected, locality, tolerance, spillBelowPercent, subsetMax);
  }

  /** This policy with another {@link #spillBelowPercent}, 0 to 100. */
  public SelectionPolicy withSpillBelowPercent(int percent) {
    return new SelectionPolicy(
        worstHealth, suspectsEjected, locality, roundTripTolerance, percent, subsetMax);
  }

  /** This policy with another {@link #subsetMax}; 0 for all. */
  public SelectionPolicy withSubsetMax(int instances) {
    return new SelectionPolicy(
        worstHealth, suspectsEjected, locality, roundTripTolerance, spillBelowPercent, instances);
  }
}
