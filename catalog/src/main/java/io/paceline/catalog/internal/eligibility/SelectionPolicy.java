package io.paceline.catalog.internal.eligibility;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HealthStatus;
import io.paceline.common.internal.validation.Arguments;
import java.util.OptionalInt;

/** The rules that determine whether an instance is eligible for new requests. Immutable. */
@AutoValue
public abstract class SelectionPolicy {

  /**
   * The default policy. It considers health, suspicion, weight, drain and warm-up, but not
   * locality.
   */
  public static final SelectionPolicy DEFAULT = builder().build();

  /**
   * Defines which instances are near. They receive all traffic while enough of them are eligible.
   */
  public enum Locality {
    /** All instances are near. */
    ANYWHERE,
    /** The instances in the caller's zone are near. If that zone is unknown, all instances are. */
    SAME_ZONE,
    /** An instance is near if its estimated round-trip time is within 5 ms of the lowest. */
    SHORTEST_ROUND_TRIP
  }

  SelectionPolicy() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_SelectionPolicy.Builder()
        .worstHealth(HealthStatus.WARNING)
        .locality(Locality.ANYWHERE);
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#worstHealth}. */
  public abstract HealthStatus worstHealth();

  /** See {@link Builder#locality}. */
  public abstract Locality locality();

  /** See {@link Builder#maxSubsetSize}. */
  public abstract OptionalInt maxSubsetSize();

  /** A builder for {@link SelectionPolicy}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the worst health status that an eligible instance may have: either passing or warning.
     * Default: warning. Instances in the warning state use their warning weight.
     */
    public abstract Builder worstHealth(HealthStatus value);

    /** Sets which instances count as near. Default: {@link Locality#ANYWHERE}. */
    public abstract Builder locality(Locality value);

    /**
     * Sets the maximum number of instances that each caller uses, counted separately for near and
     * far instances. This bounds the number of connections in a large deployment. The subset is
     * chosen by rendezvous hashing on the caller's name. The limit must be at least 1. Default: no
     * limit.
     */
    public abstract Builder maxSubsetSize(int value);

    /**
     * Builds the policy.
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

      policy
          .maxSubsetSize()
          .ifPresent(max -> Arguments.require(max >= 1, "subset", max, "be >= 1"));
      return policy;
    }

    abstract SelectionPolicy autoBuild();
  }
}
