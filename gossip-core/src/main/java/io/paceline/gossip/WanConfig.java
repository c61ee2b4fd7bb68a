package io.paceline.gossip;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.wan.WanLimits;
import io.paceline.gossip.wan.WanNames;
import io.paceline.validation.Arguments;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a node takes part in linking datacenters. Immutable. A member that only imports needs none of
 * this. The name of the datacenter is the member's tag {@code dc}, by default {@code dc1}.
 *
 * <p>Join addresses and exports apply to the whole datacenter. They are announced in the member's
 * tags, and count towards their 512 bytes.
 */
public final class WanConfig {
  /** The WAN port, as in Consul. */
  public static final int DEFAULT_PORT = 8302;

  /** An instance with this tag is exported. */
  public static final String EXPORT_TAG = "paceline-export";

  private final Builder settings;

  private WanConfig(Builder settings) {
    this.settings = settings;
  }

  /** A builder for a member that is no candidate, exports nothing and imports on demand. */
  public static Builder builder() {
    return new Builder();
  }

  /** A builder initialized with these settings. */
  public Builder toBuilder() {
    return settings.copy();
  }

  /** Whether the node listens on the WAN port, and can be elected as a gateway. */
  public boolean isCandidate() {
    return settings.candidate || bind().isPresent() || !join().isEmpty() || !tls().isEmpty();
  }

  /** Candidates of other datacenters, as {@code HOST[:PORT]}. */
  public List<String> join() {
    return settings.join;
  }

  /** The configured address of the WAN port. */
  public Optional<InetSocketAddress> bind() {
    return settings.bind;
  }

  /** The address that other datacenters dial, if it is not the member's. */
  public Optional<HostAndPort> advertise() {
    return settings.advertise;
  }

  /** Whether a gateway's certificate must name its datacenter. */
  public boolean verifyNames() {
    return settings.verifyNames;
  }

  /** Whether only join addresses are dialled. */
  public boolean joinOnly() {
    return settings.joinOnly;
  }

  /** The patterns of exported services. */
  public List<String> exports() {
    return settings.exports;
  }

  /** The services that this member imports before any query. */
  public List<String> imports() {
    return settings.imports;
  }

  /** How long the instances of an unreachable datacenter are kept; absent for the default. */
  public Optional<Duration> staleTime() {
    return settings.staleTime;
  }

  /** The preferred datacenters, in lower case. */
  public List<String> failoverOrder() {
    return settings.failoverOrder;
  }

  /** Whether the exported services come from {@link Wan#exportFrom}. */
  public boolean externalSource() {
    return settings.externalSource;
  }

  /** The CA, the certificate and the key, or nothing. */
  List<Path> tls() {
    return settings.tls;
  }

  private List<Object> values() {
    return List.of(
        isCandidate(),
        join(),
        bind(),
        advertise(),
        tls(),
        verifyNames(),
        joinOnly(),
        exports(),
        imports(),
        staleTime(),
        failoverOrder(),
        externalSource());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WanConfig that && values().equals(that.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }

  @Override
  public String toString() {
    return "WanConfig[join=%s, exports=%s, imports=%s]".formatted(join(), exports(), imports());
  }

  /** Setters throw {@link IllegalArgumentException} for an invalid value. Not thread-safe. */
  public static final class Builder {
    private boolean candidate;
    private List<String> join = List.of();
    private Optional<InetSocketAddress> bind = Optional.empty();
    private Optional<HostAndPort> advertise = Optional.empty();
    private List<Path> tls = List.of();
    private boolean verifyNames;
    private boolean joinOnly;
    private List<String> exports = List.of();
    private List<String> imports = List.of();
    private Optional<Duration> staleTime = Optional.empty();
    private List<String> failoverOrder = List.of();
    private boolean externalSource;

    private Builder() {}

    private Builder copy() {
      Builder copy = new Builder();
      copy.candidate = candidate;
      copy.join = join;
      copy.bind = bind;
      copy.advertise = advertise;
      copy.tls = tls;
      copy.verifyNames = verifyNames;
      copy.joinOnly = joinOnly;
      copy.exports = exports;
      copy.imports = imports;
      copy.staleTime = staleTime;
      copy.failoverOrder = failoverOrder;
      copy.externalSource = externalSource;
      return copy;
    }

    /** Makes the node a candidate, as {@link #join}, {@link #bind} and {@link #tls} also do. */
    public Builder candidate(boolean value) {
      candidate = value;
      return this;
    }

    /**
     * Candidates of other datacenters, {@code HOST} or {@code HOST:PORT} (Consul: {@code
     * retry_join_wan}). One side of a link is enough. Names are resolved for each attempt.
     */
    public Builder join(List<String> value) {
      value.forEach(address -> HostAndPort.parse(address, DEFAULT_PORT));
      join = List.copyOf(value);
      return this;
    }

    /**
     * The WAN port. Members reach it at the node's gossip address, so the IP must be that or a
     * wildcard. Default: port 8302 of the gossip address, or of all addresses with {@link
     * GossipConfig.Builder#network}; on loopback a free port if that is taken.
     */
    public Builder bind(InetSocketAddress value) {
      bind = Optional.of(ConfigRules.requireResolved("WAN bind address", value));
      return this;
    }

    /**
     * The {@code HOST[:PORT]} that other datacenters dial. Default: the member's IP and WAN port.
     */
    public Builder advertise(String value) {
      advertise = Optional.of(HostAndPort.parse(value, DEFAULT_PORT));
      return this;
    }

    /**
     * PEM files for mutual TLS, reloaded when they change; required beyond loopback. Every
     * certificate of the CA is accepted, so use a CA for this purpose only, or {@link
     * #verifyNames}.
     */
    public Builder tls(Path ca, Path certificate, Path key) {
      tls = List.of(ca, certificate, key);
      return this;
    }

    /**
     * Accepts a gateway only if its certificate has the DNS name {@code
     * gateway.DATACENTER.paceline} (Consul: {@code verify_server_hostname}). Wildcards do not
     * match. Default: false.
     */
    public Builder verifyNames(boolean value) {
      verifyNames = value;
      return this;
    }

    /**
     * Dials only the join addresses, which must then lead to gateways: for proxies, or hub and
     * spoke. Default: false, a gateway also dials all gateways that it learns of.
     */
    public Builder joinOnly(boolean value) {
      joinOnly = value;
      return this;
    }

    /**
     * The services that other datacenters may import: {@code web}, {@code web-*}, {@code *} or
     * {@code tag:public}. Instances with {@link WanConfig#EXPORT_TAG} are always exported.
     */
    public Builder exports(List<String> value) {
      for (String pattern : value) {
        Arguments.require(
            pattern.matches("tag:[^,*]+|(?!tag:)[^,*]+\\*?|\\*"),
            "export",
            pattern,
            "be NAME, PREFIX*, * or tag:TAG");
      }
      exports = List.copyOf(value);
      return this;
    }

    /** The services to import before their first query: names, or {@code *}. */
    public Builder imports(List<String> value) {
      for (String name : value) {
        Arguments.require(
            WanNames.isValid(name) && name.matches("[^*]+|\\*"),
            "import",
            name,
            "be a service's name or *");
      }
      imports = List.copyOf(value);
      return this;
    }

    /**
     * How long the instances of an unreachable datacenter are still returned, from 5 seconds to 30
     * days. Default: the setting of the member's gateway, else 15 minutes.
     */
    public Builder staleTime(Duration value) {
      boolean valid =
          value.compareTo(Duration.ofNanos(WanLimits.TIMEOUT_NANOS)) >= 0
              && value.compareTo(Duration.ofNanos(WanLimits.AGE_NANOS)) <= 0;
      Arguments.require(valid, "stale time", value, "be between 5 seconds and 30 days");
      staleTime = Optional.of(value);
      return this;
    }

    /**
     * The datacenters to prefer, in order; the others follow by round trip. Default: the setting of
     * the member's gateway, else none.
     */
    public Builder failoverOrder(List<String> value) {
      Arguments.require(
          value.size() <= WanLimits.DATACENTERS,
          "failover order",
          value,
          "be at most " + WanLimits.DATACENTERS + " names");
      value.forEach(
          name ->
              Arguments.require(WanNames.isValid(name), "datacenter", name, "be 1 to 255 bytes"));
      failoverOrder = value.stream().map(WanNames::fold).toList();
      return this;
    }

    /**
     * Whether the exported services come from {@link Wan#exportFrom}, for instance from Consul. If
     * a datacenter has such candidates, only they are elected. Default: false.
     */
    public Builder externalSource(boolean value) {
      externalSource = value;
      return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException for {@link #verifyNames} without {@link #tls}
     */
    public WanConfig build() {
      if (verifyNames && tls.isEmpty()) {
        throw new IllegalArgumentException(
            "verifying the names of gateways needs a CA, a certificate and a key");
      }
      return new WanConfig(copy());
    }
  }
}
