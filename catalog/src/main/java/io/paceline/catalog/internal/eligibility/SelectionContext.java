package io.paceline.catalog.internal.eligibility;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.internal.source.RoundTrips;
import io.paceline.common.internal.validation.Arguments;
import java.time.Instant;
import java.util.Optional;

/** The inputs to a selection: the caller's identity and location, and the current time. */
@AutoValue
public abstract class SelectionContext {

  SelectionContext() {}

  /** Returns a context for an anonymous caller with no locality data. */
  public static SelectionContext at(Instant now) {
    return builder(now).build();
  }

  /** Returns a builder with the defaults. */
  public static Builder builder(Instant now) {
    return new AutoValue_SelectionContext.Builder().now(now).roundTrips(RoundTrips.UNKNOWN);
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** See {@link Builder#now}. */
  public abstract Instant now();

  /** See {@link Builder#caller}. */
  public abstract Optional<String> caller();

  /** See {@link Builder#zone}. */
  public abstract Optional<String> zone();

  /** See {@link Builder#roundTrips}. */
  public abstract RoundTrips roundTrips();

  long nowEpochMillis() {
    return now().toEpochMilli();
  }

  /** A builder for {@code SelectionContext}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets the wall-clock time for evaluating warm-up. */
    public abstract Builder now(Instant value);

    /**
     * Sets the caller's name, such as its node name. This determines the subset of instances it
     * uses in a large service. If the name is unset or empty, the caller is anonymous.
     */
    public Builder caller(String value) {
      return caller(Arguments.unlessEmpty("caller", value));
    }

    /** Sets the caller's zone. If it is unset or empty, the zone is unknown. */
    public Builder zone(String value) {
      return zone(Arguments.unlessEmpty("zone", value));
    }

    /**
     * Sets the estimated round-trip times from the caller to each node. By default, they are
     * unknown.
     */
    public abstract Builder roundTrips(RoundTrips value);

    /** Builds the context. */
    public abstract SelectionContext build();

    abstract Builder caller(Optional<String> value);

    abstract Builder zone(Optional<String> value);
  }
}
