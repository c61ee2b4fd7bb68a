package io.paceline.dns;

import io.paceline.catalog.selection.Locality;
import io.paceline.catalog.selection.RoundTrips;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.validation.Arguments;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Which instances of a service are returned, and how often each comes first. DNS uses the same
 * selector as the Java API, so both prefer the same instances. The policies' health filter is
 * restricted by {@link ResponseConfig#onlyPassing}.
 *
 * <p>A policy that prefers short round trips or chooses a subset depends on the client: the member
 * that has the sender's address, or one in the client subnet that the query carries (RFC 7871).
 * Such responses are cached only for queries from this host. Immutable.
 */
public final class SelectionConfig {

  private record Values(
      SelectionPolicy consul,
      SelectionPolicy browsing,
      Optional<String> zone,
      Function<String, RoundTrips> roundTrips) {}

  private final Values values;

  private SelectionConfig(Values values) {
    this.values = values;
  }

  /** A builder with the defaults. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.consul = values.consul();
    builder.browsing = values.browsing();
    builder.zone = values.zone();
    builder.roundTrips = values.roundTrips();
    return builder;
  }

  /** The policy for Consul's names. */
  public SelectionPolicy consul() {
    return values.consul();
  }

  /** The policy for browsing domains. */
  public SelectionPolicy browsing() {
    return values.browsing();
  }

  /** The failure domain of this server and its clients. */
  public Optional<String> zone() {
    return values.zone();
  }

  /** The round-trip times from the named member to other nodes. */
  public Function<String, RoundTrips> roundTrips() {
    return values.roundTrips();
  }

  boolean dependsOnSource() {
    return dependsOnSource(consul()) || dependsOnSource(browsing());
  }

  private static boolean dependsOnSource(SelectionPolicy policy) {
    return policy.locality() == Locality.SHORTEST_ROUND_TRIP || policy.subsetMax().isPresent();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SelectionConfig that && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return values.toString().replaceFirst("Values", "SelectionConfig");
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private SelectionPolicy consul = SelectionPolicy.builder().suspectsEjected(false).build();
    private SelectionPolicy browsing = SelectionPolicy.DEFAULT;
    private Optional<String> zone = Optional.empty();
    private Function<String, RoundTrips> roundTrips = member -> RoundTrips.UNKNOWN;

    private Builder() {}

    /**
     * The policy for Consul's names. By default it applies health, drain, weight and warm-up, and
     * includes instances of suspect members, as Consul does.
     */
    public Builder consul(SelectionPolicy value) {
      consul = Objects.requireNonNull(value, "consul");
      return this;
    }

    /**
     * Decides which instances browsing domains list. An unlisted instance still resolves by name
     * while it is healthy. By default instances of suspect members are not listed.
     */
    public Builder browsing(SelectionPolicy value) {
      browsing = Objects.requireNonNull(value, "browsing");
      return this;
    }

    /** The failure domain for {@link Locality#SAME_ZONE}, not empty. Default: unknown. */
    public Builder zone(String value) {
      Arguments.require(!value.isEmpty(), "zone", "\"" + value + "\"", "not be empty");
      zone = Optional.of(value);
      return this;
    }

    /**
     * The round-trip times from the named member, for {@link Locality#SHORTEST_ROUND_TRIP}. The
     * function must be non-blocking and thread-safe. Default: unknown.
     */
    public Builder roundTrips(Function<String, RoundTrips> value) {
      roundTrips = Objects.requireNonNull(value, "roundTrips");
      return this;
    }

    /** The immutable settings. */
    public SelectionConfig build() {
      return new SelectionConfig(new Values(consul, browsing, zone, roundTrips));
    }
  }
}
