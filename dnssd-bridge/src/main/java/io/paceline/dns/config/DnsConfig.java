package io.paceline.dns.config;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.balancer.eligibility.SelectionPolicy;
import io.paceline.catalog.footprint.HeapSize;
import io.paceline.catalog.source.RoundTrips;
import io.paceline.common.concurrent.Unloading;
import io.paceline.common.memory.HeapShare;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.Names;
import io.paceline.common.validation.RequiredLibraries;
import io.paceline.dns.records.Labels;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.xbill.DNS.Name;

/**
 * Settings for the unicast server; see {@code DnsServer.Builder} for details. Zone names are
 * returned with a trailing dot. Immutable.
 */
@AutoValue
public abstract class DnsConfig {
  /** The port on which a Consul agent serves DNS. */
  public static final int DEFAULT_PORT = 8600;

  /** The default port for recursors. */
  public static final int RECURSOR_PORT = 53;

  private static final int RECURSORS_MAX = 8;

  /**
   * The maximum domain length, which leaves room for an SRV target that encodes an IPv6 address.
   */
  private static final int ZONE_BYTES_MAX = 128;

  static {
    Unloading.initializeNetty();
  }

  DnsConfig() {}

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    long connections = HeapShare.DNS_CONNECTIONS.bytes() / HeapSize.DNS_CONNECTION;
    return new AutoValue_DnsConfig.Builder()
        .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), DEFAULT_PORT))
        .domain("consul.")
        .alternativeDomains(List.of())
        .reverseZones(List.of())
        .dc("dc1")
        .allowStale(true)
        .maxStale(Duration.ofDays(3_650))
        .nodeTtl(Duration.ZERO)
        .serviceTtls(Map.of())
        .negativeTtl(Duration.ZERO)
        .onlyPassing(false)
        .txtTagsAndMeta(false)
        .recordLimit(100)
        .rateLimit(1_000)
        .recursors(List.of())
        .near(false)
        .roundTrips(member -> RoundTrips.UNKNOWN)
        .eventLoops(Math.min(4, Runtime.getRuntime().availableProcessors()))
        .recursorTimeout(Duration.ofSeconds(2))
        .idleTimeout(Duration.ofSeconds(10))
        .connectionsMax((int) Math.max(64, Math.min(4_096, connections)));
  }

  public abstract Builder toBuilder();

  public abstract InetSocketAddress bind();

  public abstract String domain();

  public abstract List<String> alternativeDomains();

  public abstract List<String> reverseZones();

  public abstract String dc();

  public abstract Optional<String> node();

  public abstract boolean allowStale();

  public abstract Duration maxStale();

  public abstract Duration nodeTtl();

  /** Returns the TTLs keyed by lowercase service name or pattern. */
  public abstract Map<String, Duration> serviceTtls();

  public abstract Duration negativeTtl();

  public abstract boolean onlyPassing();

  public abstract boolean txtTagsAndMeta();

  /**
   * Returns the maximum number of records per type in a response, or 0 for no limit. See {@link
   * #recordsMax}.
   */
  public abstract int recordLimit();

  /**
   * Returns the maximum number of UDP responses per second for each client network and event loop,
   * or 0 for no limit.
   */
  public abstract int rateLimit();

  public abstract List<String> recursors();

  /** Returns whether to prefer the instances with the shortest round trip from the client. */
  public abstract boolean near();

  /**
   * Returns a function that looks up round-trip times from a given member. The function must not
   * block.
   */
  public abstract Function<String, RoundTrips> roundTrips();

  /** Returns the thread count. UDP is multithreaded only with epoll and a port below 32768. */
  public abstract int eventLoops();

  public abstract Duration recursorTimeout();

  /** Returns how long a TCP connection may stay open without progress (RFC 7766 section 6.2.3). */
  public abstract Duration idleTimeout();

  /**
   * Returns the maximum number of TCP connections. A single client address may use up to a quarter
   * of them.
   */
  public abstract int connectionsMax();

  abstract Optional<List<String>> configuredBrowsingDomains();

  /** Returns the zones that are dedicated to DNS service discovery (RFC 6763). */
  public List<String> browsingDomains() {
    return configuredBrowsingDomains().orElseGet(() -> List.of(zone("dnssd." + domain())));
  }

  /** Returns the effective limit on records per type in a response. */
  public int recordsMax() {
    return recordLimit() == 0 ? Integer.MAX_VALUE : recordLimit();
  }

  /** Returns the policy that decides which instances are returned. */
  public SelectionPolicy selection() {
    SelectionPolicy.Builder policy = SelectionPolicy.builder();
    if (near()) {
      policy.locality(SelectionPolicy.Locality.SHORTEST_ROUND_TRIP);
    }
    if (onlyPassing()) {
      policy.worstHealth(HealthStatus.PASSING);
    }
    return policy.build();
  }

  /**
   * Returns the TTL for a service. An exact name match takes precedence, followed by the longest
   * matching prefix.
   */
  public Duration serviceTtl(String service) {
    String name = Names.lowerCase(service);
    Duration best = serviceTtls().get(name);
    if (best != null) {
      return best;
    }
    best = Duration.ZERO;
    int longest = -1;
    for (Map.Entry<String, Duration> entry : serviceTtls().entrySet()) {
      String prefix = entry.getKey();
      if (Names.matches(prefix, name) && prefix.length() > longest) {
        longest = prefix.length();
        best = entry.getValue();
      }
    }
    return best;
  }

  private void requireValid() {
    Arguments.require(!bind().isUnresolved(), "bind address", bind(), "be resolved");
    Arguments.require(
        dc().matches("[^.]{1,63}"), "datacenter", "\"" + dc() + "\"", "be one DNS label");
    Arguments.require(
        node().filter(String::isEmpty).isEmpty(), "node name", "\"\"", "not be empty");
    Arguments.notNegative("maximum staleness", maxStale());
    Arguments.require(recordLimit() >= 0, "record limit", recordLimit(), "not be negative");
    Arguments.require(rateLimit() >= 0, "rate limit", rateLimit(), "not be negative");

    requireTtl("node TTL", nodeTtl());
    requireTtl("negative TTL", negativeTtl());
    serviceTtls().forEach((name, ttl) -> requireTtl("TTL of service " + name, ttl));

    int count = recursors().size();
    Arguments.require(count <= RECURSORS_MAX, "recursors", count, "be at most " + RECURSORS_MAX);
    recursors().forEach(server -> HostAndPort.parse(server, RECURSOR_PORT));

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

  /** Validates a zone name and returns it with a trailing dot. */
  private static String zone(String text) {
    Name zone = Labels.absolute(text);
    if (zone.labels() < 2 || zone.length() > ZONE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "zone " + zone + " must have 1 label or more and at most " + ZONE_BYTES_MAX + " bytes");
    }
    return zone.toString();
  }

  /** Validates a TTL, which must fit in 31 bits (RFC 2181 section 8). */
  private static void requireTtl(String setting, Duration value) {
    boolean valid = !value.isNegative() && value.toSeconds() <= Integer.MAX_VALUE;
    Arguments.require(valid, setting, value, "be 0 to 2147483647 seconds");
  }

  private static String pattern(String value) {
    int star = value.indexOf('*');
    Arguments.require(
        star < 0 || star == value.length() - 1,
        "service TTL pattern",
        "\"" + value + "\"",
        "have * at its end only");
    return Names.lowerCase(value);
  }

  /** A builder for {@link DnsConfig}. Values are validated by {@link #build}. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** Sets all domains. The first is the primary domain, and the rest are alternatives. */
    public Builder domains(List<String> all) {
      Arguments.require(!all.isEmpty(), "domains", all, "not be empty");
      return domain(all.get(0)).alternativeDomains(all.subList(1, all.size()));
    }

    public Builder browsingDomains(List<String> value) {
      return configuredBrowsingDomains(value);
    }

    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    public abstract Builder bind(InetSocketAddress value);

    public abstract Builder domain(String value);

    public abstract Builder alternativeDomains(List<String> value);

    public abstract Builder reverseZones(List<String> value);

    public abstract Builder dc(String value);

    public abstract Builder node(String value);

    public abstract Builder allowStale(boolean value);

    public abstract Builder maxStale(Duration value);

    public abstract Builder nodeTtl(Duration value);

    public abstract Builder serviceTtls(Map<String, Duration> value);

    public abstract Builder negativeTtl(Duration value);

    public abstract Builder onlyPassing(boolean value);

    public abstract Builder txtTagsAndMeta(boolean value);

    public abstract Builder recordLimit(int value);

    public abstract Builder rateLimit(int value);

    public abstract Builder recursors(List<String> value);

    public abstract Builder near(boolean value);

    public abstract Builder roundTrips(Function<String, RoundTrips> value);

    public abstract Builder eventLoops(int value);

    // Only tests change the next three settings.

    public abstract Builder recursorTimeout(Duration value);

    public abstract Builder idleTimeout(Duration value);

    public abstract Builder connectionsMax(int value);

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a setting is invalid, or a zone is configured twice
     */
    public DnsConfig build() {
      RequiredLibraries.of("the DNS server").require("dnsjava", "dnsjava", "org.xbill.DNS.Name");
      DnsConfig given = autoBuild();
      Map<String, Duration> ttls = new LinkedHashMap<>();
      given.serviceTtls().forEach((name, ttl) -> ttls.put(pattern(name), ttl));
      given.configuredBrowsingDomains().map(DnsConfig::zones).ifPresent(this::browsingDomains);
      DnsConfig config =
          domain(zone(given.domain()))
              .alternativeDomains(zones(given.alternativeDomains()))
              .reverseZones(zones(given.reverseZones()))
              .serviceTtls(Collections.unmodifiableMap(ttls))
              .recursors(List.copyOf(given.recursors()))
              .autoBuild();
      config.requireValid();
      return config;
    }

    abstract DnsConfig autoBuild();

    abstract Builder configuredBrowsingDomains(List<String> value);
  }
}
