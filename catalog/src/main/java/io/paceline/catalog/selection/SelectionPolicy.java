package io.paceline.catalog.selection;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HealthStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The rules that make an instance eligible for new work. Immutable. */
public final class SelectionPolicy {

  /** Considers health, suspicion, weight, drain and warm-up, but not locality. */
  public static final SelectionPolicy DEFAULT = builder().build();

  private final HealthStatus worstHealth;
  private final boolean suspectsEjected;
  private final Locality locality;
  private final Duration roundTripTolerance;
  private final int spillBelowPercent;
  private final OptionalInt subsetMax;

  private SelectionPolicy(Builder builder) {
    worstHealth = builder.worstHealth;
    suspectsEjected = builder.suspectsEjected;
    locality = builder.locality;
    roundTripTolerance = builder.roundTripTolerance;
    spillBelowPercent = builder.spillBelowPercent;
    subsetMax = builder.subsetMax;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.worstHealth = worstHealth;
    builder.suspectsEjected = suspectsEjected;
    builder.locality = locality;
    builder.roundTripTolerance = roundTripTolerance;
    builder.spillBelowPercent = spillBelowPercent;
    builder.subsetMax = subsetMax;
    return builder;
  }

  /** See {@link Builder#worstHealth}. */
  public HealthStatus worstHealth() {
    return worstHealth;
  }

  /** See {@link Builder#suspectsEjected}. */
  public boolean suspectsEjected() {
    return suspectsEjected;
  }

  /** See {@link Builder#locality}. */
  public Locality locality() {
    return locality;
  }

  /** See {@link Builder#roundTripTolerance}. */
  public Duration roundTripTolerance() {
    return roundTripTolerance;
  }

  /** See {@link Builder#spillBelowPercent}. */
  public int spillBelowPercent() {
    return spillBelowPercent;
  }

  /** See {@link Builder#subsetMax}. */
  public OptionalInt subsetMax() {
    return subsetMax;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SelectionPolicy that
        && worstHealth == that.worstHealth
        && suspectsEjected == that.suspectsEjected
        && locality == that.locality
        && roundTripTolerance.equals(that.roundTripTolerance)
        && spillBelowPercent == that.spillBelowPercent
        && subsetMax.equals(that.subsetMax);
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        worstHealth, suspectsEjected, locality, roundTripTolerance, spillBelowPercent, subsetMax);
  }

  @Override
  public String toString() {
    return "SelectionPolicy[worstHealth=%s, suspectsEjected=%s, locality=%s, roundTripTolerance=%s, spillBelowPercent=%s, subsetMax=%s]"
        .formatted(
            worstHealth,
            suspectsEjected,
            locality,
            roundTripTolerance,
            spillBelowPercent,
            subsetMax);
  }

  /** Collects the settings. A setter throws if its value is invalid. Not thread-safe. */
  public static final class Builder {
    private HealthStatus worstHealth = HealthStatus.WARNING;
    private boolean suspectsEjected = true;
    private Locality locality = Locality.ANYWHERE;
    private Duration roundTripTolerance = Duration.ofMillis(5);
    private int spillBelowPercent = 70;
    private OptionalInt subsetMax = OptionalInt.empty();

    private Builder() {}

    /**
     * Excludes instances in worse health; passing or warning. Default: warning; such instances use
     * their warning weight.
     */
    public Builder worstHealth(HealthStatus value) {
      if (value == HealthStatus.CRITICAL) {
        throw new IllegalArgumentException("worst health (critical) must be passing or warning");
      }
      worstHealth = requireNonNull(value, "worstHealth");
      return this;
    }

    /**
     * Whether to exclude instances whose owner is suspected by two members, provided they are less
     * than half of the service. Default: yes.
     */
    public Builder suspectsEjected(boolean value) {
      suspectsEjected = value;
      return this;
    }

    /** Which instances are near. Default: anywhere. */
    public Builder locality(Locality value) {
      locality = requireNonNull(value, "locality");
      return this;
    }

    /**
     * How far a round trip may exceed the shortest and still count as near, zero or more. A higher
     * value spreads the load but raises the median latency. Default: 5 ms.
     */
    public Builder roundTripTolerance(Duration value) {
      if (value.isNegative()) {
        throw new IllegalArgumentException(
            "round trip tolerance (" + value + ") must not be negative");
      }
      roundTripTolerance = value;
      return this;
    }

    /**
     * The percentage of the near weight that must be eligible for all work to stay near, 0 to 100.
     * Below it, work spills over proportionally: half of it at 35 % with a threshold of 70. A
     * higher value relieves a degraded zone sooner; with 0, work spills over only if no near
     * instance is eligible. Default: 70.
     */
    public Builder spillBelowPercent(int value) {
      if (value < 0 || value > 100) {
        throw new IllegalArgumentException(
            "spill-over threshold (" + value + ") must be 0 to 100 percent");
      }
      spillBelowPercent = value;
      return this;
    }

    /**
     * The limit of near instances, and of far instances, that each caller uses, at least 1. They
     * are chosen by rendezvous hash of its name. It bounds the connections between many callers and
     * many instances. Default: no limit.
     */
    public Builder subsetMax(int value) {
      if (value < 1) {
        throw new IllegalArgumentException("subset (" + value + ") must be >= 1");
      }
      subsetMax = OptionalInt.of(value);
      return this;
    }

    /** An immutable copy of the settings. */
    public SelectionPolicy build() {
      return new SelectionPolicy(this);
    }
  }
}
