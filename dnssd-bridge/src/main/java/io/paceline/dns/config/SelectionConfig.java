package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.selection.Locality;
import io.paceline.catalog.selection.RoundTrips;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.validation.Arguments;
import java.util.Optional;
import java.util.function.Function;

/**
 * Which instances of a service are returned, and how often each comes first. DNS uses the same
 * selector as the Java API, so both prefer the same instances. The policies' health filter is
 * restricted by {@link ResponseConfig#onlyPassing}.
 *
 * <p>A policy that prefers short round trips or chooses a subset depends on the client: the member
 * that has the sender's address, or one in the client subnet that the query carries (RFC 7871).
 * Such responses are cached only for queries from this host. Immutable.
 */
@AutoValue
public abstract class SelectionConfig {

  SelectionConfig() {}

  /** A builder with the defaults. */
  public static Builder builder() {
    return new AutoValue_SelectionConfig.Builder()
        .consul(SelectionPolicy.builder().suspectsEjected(false).build())
        .browsing(SelectionPolicy.DEFAULT)
        .roundTrips(member -> RoundTrips.UNKNOWN);
  }

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** The policy for Consul's names. */
  public abstract SelectionPolicy consul();

  /** The policy for browsing domains. */
  public abstract SelectionPolicy browsing();

  /** The failure domain of this server and its clients. */
  public abstract Optional<String> zone();

  /** The round-trip times from the named member to other nodes. */
  public abstract Function<String, RoundTrips> roundTrips();

  /** {@link #build} checks the values. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * The policy for Consul's names. By default it applies health, drain, weight and warm-up, and
     * includes instances of suspect members, as Consul does.
     */
    public abstract Builder consul(SelectionPolicy value);

    /**
     * Decides which instances browsing domains list. An unlisted instance still resolves by name
     * while it is healthy. By default instances of suspect members are not listed.
     */
    public abstract Builder browsing(SelectionPolicy value);

    /** The failure domain for {@link Locality#SAME_ZONE}, not empty. Default: unknown. */
    public abstract Builder zone(String value);

    /**
     * The round-trip times from the named member, for {@link Locality#SHORTEST_ROUND_TRIP}. The
     * function must be non-blocking and thread-safe. Default: unknown.
     */
    public abstract Builder roundTrips(Function<String, RoundTrips> value);

    /**
     * The immutable settings.
     *
     * @throws IllegalArgumentException if the zone is empty
     */
    public SelectionConfig build() {
      SelectionConfig config = autoBuild();
      Arguments.require(
          config.zone().filter(String::isEmpty).isEmpty(), "zone", "\"\"", "not be empty");
      return config;
    }

    abstract SelectionConfig autoBuild();
  }
}
