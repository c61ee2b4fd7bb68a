package io.paceline.wan.config;

import com.google.auto.value.AutoValue;
import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.Names;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A node's WAN settings. Immutable. A member that only imports services needs none of these
 * settings. The datacenter name comes from the member's {@code dc} tag and defaults to {@code dc1}.
 *
 * <p>The datacenter list, join addresses and exports apply to the whole datacenter. They are
 * announced in the member's tags and count toward the 512-byte tag limit.
 */
@AutoValue
public abstract class WanConfig {
  /** The default WAN port, as in Consul. */
  public static final int DEFAULT_PORT = 8302;

  /** The tag that exports an instance to all linked datacenters. */
  public static final String EXPORT_TAG = "paceline-export";

  WanConfig() {}

  /**
   * Returns a builder with the defaults: the member is not a gateway candidate, exports nothing,
   * and imports services on demand.
   */
  public static Builder builder() {
    return new AutoValue_WanConfig.Builder()
        .candidate(false)
        .join(List.of())
        .verifyNames(false)
        .joinOnly(false)
        .datacenters(List.of())
        .exports(List.of())
        .imports(List.of())
        .failoverOrder(List.of())
        .externalSource(false);
  }

  /**
   * Returns the DNS name that a datacenter's certificates must contain when {@link #verifyNames} is
   * enabled.
   */
  public static String certificateName(String datacenter) {
    return "gateway." + Names.lowerCase(datacenter) + ".paceline";
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /** Returns whether the node listens on the WAN port and can be elected as a gateway. */
  public final boolean isCandidate() {
    return candidate() || bind().isPresent() || !join().isEmpty() || caFile().isPresent();
  }

  abstract boolean candidate();

  /**
   * Returns the addresses of gateway candidates in other datacenters, each as {@code HOST} or
   * {@code HOST:PORT} (Consul: {@code retry_join_wan}). Only one side of a link needs to be
   * configured. Hostnames are resolved on every connection attempt.
   */
  public abstract List<String> join();

  /**
   * Returns the datacenters that this one links to; all others are refused. The list may include
   * the local datacenter. A candidate needs this list, and other members ignore it.
   */
  public abstract List<String> datacenters();

  /**
   * Returns the WAN bind address. Members connect to the WAN port at the node's gossip IP address,
   * so it must be bound to that address or a wildcard. Default: port 8302 on the gossip address, or
   * on all addresses if {@code GossipConfig.Builder.network} is set. On loopback, a free port is
   * used if 8302 is taken.
   */
  public abstract Optional<InetSocketAddress> bind();

  /**
   * Returns the {@code HOST[:PORT]} that other datacenters dial. Default: the member's IP and WAN
   * port.
   */
  public abstract Optional<HostAndPort> advertise();

  /**
   * Returns whether a gateway is accepted only if its certificate has the DNS name {@code
   * gateway.DATACENTER.paceline} (Consul: {@code verify_server_hostname}). Wildcards do not match.
   * Default: false.
   */
  public abstract boolean verifyNames();

  /**
   * Returns whether to dial only the join addresses, in which case they must point to gateways. Use
   * this with proxies or for a hub-and-spoke topology. Default: false, meaning that a gateway also
   * dials every gateway it discovers.
   */
  public abstract boolean joinOnly();

  /**
   * Returns the services that other datacenters may import: {@code web}, {@code web-*}, {@code *}
   * or {@code tag:public}. With a suffix, as in {@code web@berlin}, a pattern applies to that
   * datacenter only. Patterns are cumulative, and instances with {@link WanConfig#EXPORT_TAG} are
   * exported to all datacenters.
   */
  public abstract List<String> exports();

  /**
   * Returns the services to import before they are first queried. Each entry is a name, or {@code
   * *}.
   */
  public abstract List<String> imports();

  /** Returns whether this member eagerly imports all exported services. */
  public final boolean importsAll() {
    return imports().contains("*");
  }

  /**
   * Returns how long an unreachable datacenter's instances continue to be served, from 5 seconds to
   * 30 days. Default: inherited from the member's gateway, or 15 minutes if not set there either.
   */
  public abstract Optional<Duration> staleTime();

  /**
   * Returns the datacenters to fail over to, in order of preference. Other datacenters are excluded
   * from failover but can still be queried by name. Default: inherited from the member's gateway
   * or, if not set there either, all datacenters ordered by round-trip time.
   */
  public abstract List<String> failoverOrder();

  /**
   * Returns whether exported services come from an external catalog, such as Consul's, passed to
   * {@code Wan.exportFrom}. If any candidates in a datacenter enable this, gateways are elected
   * only from among them. Default: false.
   */
  public abstract boolean externalSource();

  /**
   * Returns the CA file for mutual TLS, which is required on non-loopback addresses. The CA,
   * certificate and key files are in PEM format, and are reloaded when they change. Every
   * certificate issued by the CA is accepted, so either use a dedicated CA or enable {@link
   * #verifyNames}.
   */
  public abstract Optional<Path> caFile();

  /**
   * Returns the certificate file that this node presents as both client and server. The certificate
   * must be issued by a CA in {@link #caFile}, or the node will not start. Links are closed when
   * the certificate expires.
   */
  public abstract Optional<Path> certificateFile();

  /** Returns the certificate's private key. */
  public abstract Optional<Path> keyFile();

  private void validate() {
    join().forEach(address -> HostAndPort.parse(address, DEFAULT_PORT));
    requireNames("datacenters", datacenters());
    requireNames("failover order", failoverOrder());
    advertise().ifPresent(WanConfig::requireReachable);
    staleTime().ifPresent(WanConfig::requireStaleTime);
    for (String pattern : exports()) {
      Arguments.require(
          pattern.matches("(tag:[^,*@]+|(?!tag:)[^,*@]+\\*?|\\*)(@[^,*@]+)?"),
          "export",
          pattern,
          "be NAME, PREFIX*, * or tag:TAG, optionally with @DATACENTER");
    }
    for (String name : imports()) {
      Arguments.require(
          Names.isValid(name) && name.matches("[^*]+|\\*"),
          "import",
          name,
          "be a service's name or *");
    }
  }

  private static void requireNames(String what, List<String> names) {
    Arguments.require(
        names.size() <= WanLimits.DATACENTERS,
        what,
        names,
        "be at most " + WanLimits.DATACENTERS + " names");
    for (String name : names) {
      boolean valid = Names.isValid(name) && !name.contains(",");
      Arguments.require(valid, "datacenter", name, "be 1 to 255 bytes without a comma");
    }
  }

  private static void requireReachable(HostAndPort address) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
    Arguments.require(
        literal == null || !literal.isAnyLocalAddress(),
        "advertised WAN address",
        address.host(),
        "be one that other datacenters can reach, not a wildcard");
  }

  private static void requireStaleTime(Duration value) {
    boolean valid =
        value.compareTo(Duration.ofNanos(WanLimits.TIMEOUT_NANOS)) >= 0
            && value.compareTo(Duration.ofNanos(WanLimits.AGE_NANOS)) <= 0;
    Arguments.require(valid, "stale time", value, "be between 5 seconds and 30 days");
  }

  /** A builder with one setter for each property. Not thread-safe. */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    public abstract Builder candidate(boolean value);

    public abstract Builder join(List<String> value);

    public abstract Builder datacenters(List<String> value);

    public abstract Builder bind(InetSocketAddress value);

    public abstract Builder caFile(Path value);

    public abstract Builder certificateFile(Path value);

    public abstract Builder keyFile(Path value);

    public abstract Builder verifyNames(boolean value);

    public abstract Builder joinOnly(boolean value);

    public abstract Builder exports(List<String> value);

    public abstract Builder imports(List<String> value);

    public abstract Builder failoverOrder(List<String> value);

    public abstract Builder staleTime(Duration value);

    public abstract Builder externalSource(boolean value);

    public Builder advertise(String value) {
      return advertise(HostAndPort.parse(value, DEFAULT_PORT));
    }

    abstract Builder advertise(HostAndPort value);

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public WanConfig build() {
      WanConfig config = autoBuild();
      config.validate();
      return config;
    }

    abstract WanConfig autoBuild();
  }
}
