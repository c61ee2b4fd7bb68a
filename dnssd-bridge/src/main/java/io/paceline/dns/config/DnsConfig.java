package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.RoundTrips;
import io.paceline.catalog.SelectionPolicy;
import io.paceline.catalog.SelectionPolicy.Locality;
import io.paceline.common.concurrent.Unloading;
import io.paceline.common.validation.Arguments;
import io.paceline.dns.records.Labels;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.xbill.DNS.Name;

/**
 * The configuration of a {@code UnicastServer}. Zone names have at most 128 bytes, and are returned
 * with a trailing dot. Immutable.
 */
@AutoValue
public abstract class DnsConfig {
  private static final int EVENT_LOOPS_MAX = 256;

  /** The longest domain that leaves room for the target of an IPv6 address below it. */
  private static final int ZONE_BYTES_MAX = 128;

  static {
    Unloading.initializeNetty();
  }

  DnsConfig() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new AutoValue_DnsConfig.Builder()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 8600))
        .eventLoops(Math.min(4, Runtime.getRuntime().availableProcessors()))
        .domain("consul.")
        .alternativeDomains(List.of())
        .reverseZones(List.of())
        .datacenter("dc1")
        .allowStale(true)
        .maxStale(Duration.ofDays(3_650))
        .ttls(TtlConfig.builder().build())
        .responses(ResponseConfig.builder().build())
        .selection(SelectionPolicy.DEFAULT)
        .roundTrips(member -> RoundTrips.UNKNOWN)
        .recursors(RecursorConfig.builder().build())
        .clientLimits(ClientLimits.builder().build());
  }

  /** Returns a builder with these settings. */
  public abstract Builder toBuilder();

  /** Returns the listen address, for UDP and TCP. */
  public abstract InetSocketAddress bind();

  /** Returns the number of threads that handle queries. */
  public abstract int eventLoops();

  /** Returns the zone with Consul's names. */
  public abstract String domain();

  /** Returns the additional domains that get the same responses as the {@link #domain}. */
  public abstract List<String> alternativeDomains();

  /** Returns the zones that are dedicated to DNS service discovery (RFC 6763). */
  public List<String> browsingDomains() {
    return configuredBrowsingDomains().orElseGet(() -> List.of(zone("dnssd." + domain())));
  }

  /** Returns the reverse zones that this server owns, such as {@code 10.in-addr.arpa.} */
  public abstract List<String> reverseZones();

  /** Returns the local datacenter, which is assumed for names that contain none. */
  public abstract String datacenter();

  /** Returns the local node, whose address is published for the name server. */
  public abstract Optional<String> node();

  /** Returns whether stale data is served while the catalog's source is unreachable. */
  public abstract boolean allowStale();

  /** Returns how long stale data is served. After that, queries get SERVFAIL. */
  public abstract Duration maxStale();

  /** Returns how long responses may be cached. */
  public abstract TtlConfig ttls();

  /** Returns the settings for the contents of responses. */
  public abstract ResponseConfig responses();

  /**
   * Returns the policy that decides which instances are returned, and how often each comes first.
   */
  public abstract SelectionPolicy selection();

  /** Returns the failure domain of this server and its clients, if it is known. */
  public abstract Optional<String> availabilityZone();

  /** Returns the function that gives the round-trip times from the named member to other nodes. */
  public abstract Function<String, RoundTrips> roundTrips();

  /** Returns the upstream resolvers for names outside the zones. */
  public abstract RecursorConfig recursors();

  /** Returns the limits on TCP connections and on the rate of UDP responses. */
  public abstract ClientLimits clientLimits();

  abstract Optional<List<String>> configuredBrowsingDomains();

  private void requireValid() {
    Arguments.require(!bind().isUnresolved(), "bind address", bind(), "be resolved");
    Arguments.require(
        eventLoops() >= 1 && eventLoops() <= EVENT_LOOPS_MAX,
        "event loops",
        eventLoops(),
        "be 1 to " + EVENT_LOOPS_MAX);
    Arguments.require(
        datacenter().matches("[^.]{1,63}"),
        "datacenter",
        "\"" + datacenter() + "\"",
        "be one DNS label");
    Arguments.require(
        node().filter(String::isEmpty).isEmpty(), "node name", "\"\"", "not be empty");
    Arguments.notNegative("maximum staleness", maxStale());

    List<Name> zones =
        Stream.of(List.of(domain()), alternativeDomains(), browsingDomains(), reverseZones())
            .flatMap(List::stream)
            .map(Labels::absolute)
            .toList();
    for (Name zone : zones) {
      if (Collections.frequency(zones, zone) > 1) {
        throw new IllegalArgumentException("zone " + zone + " is configured twice");
      }
    }
  }

  private static List<String> zones(List<String> texts) {
    return texts.stream().map(DnsConfig::zone).toList();
  }

  /** Validates a zone's name, and returns it with a trailing dot. */
  private static String zone(String text) {
    Name zone = Labels.absolute(text);
    if (zone.labels() < 2 || zone.length() > ZONE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "zone " + zone + " must have 1 label or more and at most " + ZONE_BYTES_MAX + " bytes");
    }
    return zone.toString();
  }

  /** A builder for {@link DnsConfig}. Values are validated by {@link #build}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /**
     * Sets the address to listen on. Port 0 selects a port that is free for both UDP and TCP.
     * Default: port 8600 on loopback.
     */
    public abstract Builder bind(InetSocketAddress value);

    /**
     * Sets the address like {@link #bind(InetSocketAddress)}. A host name is resolved immediately.
     */
    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    /**
     * Sets the number of threads that handle queries, from 1 to 256. Default: one per core, but at
     * most 4. UDP uses more than one only with epoll, and on a port below 32768.
     */
    public abstract Builder eventLoops(int value);

    /** Sets the zone with Consul's names. Default: {@code consul.} */
    public abstract Builder domain(String value);

    /**
     * Sets additional domains that get the same responses (Consul: {@code alt_domain}). Default:
     * none.
     */
    public abstract Builder alternativeDomains(List<String> value);

    /**
     * Sets the zones that are dedicated to DNS service discovery. Clients can also browse Consul's
     * names, such as {@code service.consul}. Default: {@code dnssd} below the domain, so that one
     * forwarding rule covers both.
     */
    public Builder browsingDomains(List<String> value) {
      return configuredBrowsingDomains(value);
    }

    /**
     * Sets the reverse zones that this server owns. Default: none. Reverse queries for addresses in
     * the catalog are answered even without a zone.
     */
    public abstract Builder reverseZones(List<String> value);

    /** Sets the local datacenter, which must be a single DNS label. Default: {@code dc1}. */
    public abstract Builder datacenter(String value);

    /**
     * Sets the name of the local node, which must not be empty. Default: none, in which case the
     * bound address is published as the name server's address.
     */
    public abstract Builder node(String value);

    /**
     * Sets whether stale data is served (Consul: {@code allow_stale}). Stale responses have the
     * extended error "Stale Answer" (RFC 8914). If false, queries get SERVFAIL with "No Reachable
     * Authority" instead. Default: true.
     */
    public abstract Builder allowStale(boolean value);

    /**
     * Sets how long stale data is served (Consul: {@code max_stale}). The value must not be
     * negative. A longer outage of the catalog's source becomes an outage for all clients. Default:
     * ten years, as in Consul.
     */
    public abstract Builder maxStale(Duration value);

    /** Sets how long responses may be cached. Default: 0 for all records, as in Consul. */
    public abstract Builder ttls(TtlConfig value);

    /** Sets what responses contain. For the defaults, see {@link ResponseConfig.Builder}. */
    public abstract Builder responses(ResponseConfig value);

    /**
     * Sets which instances are returned. DNS uses the same selection as the Java API, with two
     * differences: Consul's names always include the instances of suspect members, as in Consul,
     * and {@link ResponseConfig#onlyPassing} restricts the policy's health filter. An instance that
     * a browsing domain does not list still resolves by its name while it is healthy.
     *
     * <p>A policy that prefers short round trips or chooses a subset depends on the client: the
     * member that has the sender's address, or one in the client subnet that the query carries (RFC
     * 7871). Such responses are cached only for queries from this host. Default: {@link
     * SelectionPolicy#DEFAULT}.
     */
    public abstract Builder selection(SelectionPolicy value);

    /**
     * Sets the failure domain for {@link Locality#SAME_ZONE}. It must not be empty. Default:
     * unknown.
     */
    public abstract Builder availabilityZone(String value);

    /**
     * Sets the round-trip times from the named member, for {@link Locality#SHORTEST_ROUND_TRIP}.
     * The function must be non-blocking and thread-safe. Default: unknown.
     */
    public abstract Builder roundTrips(Function<String, RoundTrips> value);

    /**
     * Sets the upstream resolvers. Default: none, so queries for names outside the zones are
     * refused.
     */
    public abstract Builder recursors(RecursorConfig value);

    /** Sets the limits for clients. For the defaults, see {@link ClientLimits.Builder}. */
    public abstract Builder clientLimits(ClientLimits value);

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid, or a zone is configured twice
     */
    public DnsConfig build() {
      domain(zone(domain()));
      alternativeDomains(zones(alternativeDomains()));
      configuredBrowsingDomains().map(DnsConfig::zones).ifPresent(this::browsingDomains);
      reverseZones(zones(reverseZones()));

      DnsConfig config = autoBuild();
      config.requireValid();
      Arguments.require(
          config.availabilityZone().filter(String::isEmpty).isEmpty(),
          "availabilityZone",
          "\"\"",
          "not be empty");
      return config;
    }

    abstract DnsConfig autoBuild();

    abstract String domain();

    abstract List<String> alternativeDomains();

    abstract Optional<List<String>> configuredBrowsingDomains();

    abstract List<String> reverseZones();

    abstract Builder configuredBrowsingDomains(List<String> value);
  }
}
