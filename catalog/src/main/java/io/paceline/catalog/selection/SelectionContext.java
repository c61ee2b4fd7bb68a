package io.paceline.catalog.selection;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Optional;

/** The caller and the time of a selection. */
public final class SelectionContext {

  private final Instant now;
  private final Optional<String> caller;
  private final Optional<String> zone;
  private final RoundTrips roundTrips;

  private SelectionContext(Builder builder) {
    now = builder.now;
    caller = builder.caller;
    zone = builder.zone;
    roundTrips = builder.roundTrips;
  }

  /** The context of an anonymous caller without locality data. */
  public static SelectionContext at(Instant now) {
    return builder(now).build();
  }

  /** A builder with the defaults. */
  public static Builder builder(Instant now) {
    return new Builder(now);
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder(now);
    builder.caller = caller;
    builder.zone = zone;
    builder.roundTrips = roundTrips;
    return builder;
  }

  /** See {@link Builder#now}. */
  public Instant now() {
    return now;
  }

  /** See {@link Builder#caller}. */
  public Optional<String> caller() {
    return caller;
  }

  /** See {@link Builder#zone}. */
  public Optional<String> zone() {
    return zone;
  }

  /** See {@link Builder#roundTrips}. */
  public RoundTrips roundTrips() {
    return roundTrips;
  }

  long nowEpochMillis() {
    return now.toEpochMilli();
  }

  /** Collects the settings. A setter throws if its value is invalid. Not thread-safe. */
  public static final class Builder {
    private Instant now;
    private Optional<String> caller = Optional.empty();
    private Optional<String> zone = Optional.empty();
    private RoundTrips roundTrips = RoundTrips.UNKNOWN;

    private Builder(Instant now) {
      this.now = requireNonNull(now, "now");
    }

    /** The wall-clock time for evaluating drain and warm-up. */
    public Builder now(Instant value) {
      now = requireNonNull(value, "now");
      return this;
    }

    /**
     * Identifies the caller, for instance by its node's name. It determines the caller's subset of
     * a large service. Default, or if empty: anonymous.
     */
    public Builder caller(String value) {
      caller = value.isEmpty() ? Optional.empty() : Optional.of(value);
      return this;
    }

    /** The caller's zone. Default, or if empty: unknown. */
    public Builder zone(String value) {
      zone = value.isEmpty() ? Optional.empty() : Optional.of(value);
      return this;
    }

    /** Estimated round trips from the caller to nodes. Default: unknown. */
    public Builder roundTrips(RoundTrips value) {
      roundTrips = requireNonNull(value, "roundTrips");
      return this;
    }

    /** An immutable copy of the settings. */
    public SelectionContext build() {
      return new SelectionContext(this);
    }
  }
}
