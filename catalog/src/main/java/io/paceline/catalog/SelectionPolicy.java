package io.paceline.catalog;

import com.google.auto.value.AutoValue;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.OptionalInt;

/** The rules that make an instance eligible for new work. Immutable. */
@AutoValue
public abstract class SelectionPolicy {

  /** Considers health, suspicion, weight, drain and warm-up, but not locality. */
  public static final SelectionPolicy DEFAULT = builder().build();

  /**
   * Defines which instances are near. They receive all traffic while enough of them are eligible.
   */
  public enum Locality {
    /** All instances. */
    ANYWHERE,
    /** Instances in the caller's zone, or all instances if that zone is unknown. */
    SAME_ZONE,
    /** Instances whose estimated round trip is within the policy's tolerance of the shortest. */
    SHORTEST_ROUND_TRIP
  }

  SelectionPolicy() {}

  /** A builder with the defaults. */
  public static Builder builder() {
    return new AutoValue_SelectionPolicy.Builder()
        .worstHealth(HealthStatus.WARNING)
        .suspectsEjected(true)
        .locality(Locality.ANYWHERE)
        .roundTripTolerance(Duration.ofMillis(5))
        .spillBelowPercent(70);
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#worstHealth}. */
  public abstract HealthStatus worstHealth();

  /** See {@link Builder#suspectsEjected}. */
  public abstract boolean suspectsEjected();

  /** See {@link Builder#locality}. */
  public abstract Locality locality();

  /** See {@link Builder#roundTripTolerance}. */
  public abstract Duration roundTripTolerance();

  /** See {@link Builder#spillBelowPercent}. */
  public abstract int spillBelowPercent();

  /** See {@link Builder#subsetMax}. */
  public abstract OptionalInt subsetMax();

  /** Collects the settings. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Excludes instances in worse health; passing or warning. Default: warning; such instances use
     * their warning weight.
     */
    public abstract Builder worstHealth(HealthStatus value);

    /**
     * Whether to exclude instances whose owner is suspected by two members, provided they are less
     * than half of the service. Default: yes.
     */
    public abstract Builder suspectsEjected(boolean value);

    /** Which instances are near. Default: anywhere. */
    public abstract Builder locality(Locality value);

    /**
     * How far a round trip may exceed the shortest and still count as near, zero or more. A higher
     * value spreads the load but raises the median latency. Default: 5 ms.
     */
    public abstract Builder roundTripTolerance(Duration value);

    /**
     * The percentage of the near weight that must be eligible for all work to stay near, 0 to 100.
     * Below it, work spills over proportionally: half of it at 35 % with a threshold of 70. A
     * higher value relieves a degraded zone sooner; with 0, work spills over only if no near
     * instance is eligible. Default: 70.
     */
    public abstract Builder spillBelowPercent(int value);

    /**
     * The limit of near instances, and of far instances, that each caller uses, at least 1. They
     * are chosen by rendezvous hash of its name. It bounds the connections between many callers and
     * many instances. Default: no limit.
     */
    public abstract Builder subsetMax(int value);

    /**
     * An immutable copy of the settings.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public SelectionPolicy build() {
      SelectionPolicy policy = autoBuild();
      Arguments.require(
          policy.worstHealth() != HealthStatus.CRITICAL,
          "worst health",
          "critical",
          "be passing or warning");
      Arguments.notNegative("round trip tolerance", policy.roundTripTolerance());
      int spill = policy.spillBelowPercent();
      Arguments.require(
          spill >= 0 && spill <= 100, "spill-over threshold", spill, "be 0 to 100 percent");
      policy.subsetMax().ifPresent(max -> Arguments.require(max >= 1, "subset", max, "be >= 1"));
      return policy;
    }

    abstract SelectionPolicy autoBuild();
  }
}
