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
 * How a node takes part in linking datacenters. Immutable. A member that only imports needs none of
 * this. The name of the datacenter is the member's tag {@code dc}, by default {@code dc1}.
 *
 * <p>The listed datacenters, join addresses and exports apply to the whole datacenter. They are
 * announced in the member's tags, and count towards their 512 bytes.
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
   * Returns the DNS name that {@link Builder#verifyNames} requires of a datacenter's certificates.
   */
  public static String certificateName(String datacenter) {
    return "gateway." + Names.lowerCase(datacenter) + ".paceline";
  }

  /** Returns a builder that is initialized with these settings. */
  public abstract Builder toBuilder();

  /** Returns whether the node listens on the WAN port, and can be elected as a gateway. */
  public final boolean isCandidate() {
    return candidate() || bind().isPresent() || !join().isEmpty() || caFile().isPresent();
  }

  abstract boolean candidate();

  /** Returns the gateway candidates of other datacenters, each as {@code HOST[:PORT]}. */
  public abstract List<String> join();

  /** Returns the datacenters that this one links to, in lower case. */
  public abstract List<String> datacenters();

  /** Returns the configured address of the WAN port. */
  public abstract Optional<InetSocketAddress> bind();

  /** Returns the address that other datacenters dial, if it is not the member's. */
  public abstract Optional<HostAndPort> advertise();

  /** Returns whether a gateway's certificate must name its datacenter. */
  public abstract boolean verifyNames();

  /** Returns whether only the join addresses are dialed. */
  public abstract boolean joinOnly();

  /** Returns the patterns of exported services. */
  public abstract List<String> exports();

  /** Returns the services that this member imports before any query. */
  public abstract List<String> imports();

  /** Returns whether this member imports every exported service before any query. */
  public final boolean importsAll() {
    return imports().contains("*");
  }

  /**
   * Returns how long the instances of an unreachable datacenter are kept, or empty for the default.
   */
  public abstract Optional<Duration> staleTime();

  /** Returns the only datacenters to fail over to, in lower case. An empty list allows all. */
  public abstract List<String> failoverOrder();

  /** Returns whether the exported services come from {@code Wan.exportFrom}. */
  public abstract boolean externalSource();

  /**
   * Returns the CA file for mutual TLS. It is present if and only if the certificate and the key
   * are.
   */
  public abstract Optional<Path> caFile();

  /** Returns this node's certificate for mutual TLS. */
  public abstract Optional<Path> certificateFile();

  /** Returns the certificate's private key. */
  public abstract Optional<Path> keyFile();

  @Override
  public final String toString() {
    return "WanConfig[join=%s, exports=%s, imports=%s]".formatted(join(), exports(), imports());
  }

  /**
   * A builder for {@link WanConfig}. Its setters throw {@link IllegalArgumentException} for an
   * invalid value, so that a caller can name the option that it came from. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {

    Builder() {}

    /**
     * Sets whether the node is a gateway candidate. {@link #join}, {@link #bind} and {@link
     * #caFile} also make it one.
     */
    public Builder candidate(boolean value) {
      return setCandidate(value);
    }

    /**
     * Sets the gateway candidates of other datacenters, each as {@code HOST} or {@code HOST:PORT}
     * (Consul: {@code retry_join_wan}). It is enough to configure one side of a link. Names are
     * resolved for each attempt.
     */
    public Builder join(List<String> value) {
      value.forEach(address -> HostAndPort.parse(address, DEFAULT_PORT));
      return setJoin(List.copyOf(value));
    }

    /**
     * Sets the datacenters that this one links to; all others are refused. The list may include the
     * local datacenter. A candidate needs it, and other members ignore it.
     */
    public Builder datacenters(List<String> value) {
      return setDatacenters(names("datacenters", value));
    }

    /**
     * Sets the address of the WAN port. Members dial it at the node's gossip IP address, so it must
     * have that IP address or a wildcard. Default: port 8302 of the gossip address, or of all
     * addresses if {@code GossipConfig.Builder.network} is set. On loopback, a free port is used if
     * 8302 is taken.
     */
    public Builder bind(InetSocketAddress value) {
      return setBind(Arguments.resolved("WAN bind address", value));
    }

    /**
     * Sets the host name or IP address of the WAN port, resolved immediately. Port 0 selects a free
     * port.
     */
    public Builder bind(String host, int port) {
      return bind(new InetSocketAddress(host, port));
    }

    /**
     * Sets the {@code HOST[:PORT]} that other datacenters dial. Default: the member's IP and WAN
     * port.
     */
    public Builder advertise(String value) {
      HostAndPort address = HostAndPort.parse(value, DEFAULT_PORT);
      InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
      Arguments.require(
          literal == null || !literal.isAnyLocalAddress(),
          "advertised WAN address",
          value,
          "be one that other datacenters can reach, not a wildcard");
      return setAdvertise(address);
    }

    /**
     * Sets the CA file for mutual TLS, which is required beyond loopback. All three files are in
     * PEM format, and are reloaded when they change. Every certificate of the CA is accepted, so
     * use a CA for this purpose only, or {@link #verifyNames}.
     */
    public Builder caFile(Path value) {
      return setCaFile(value);
    }

    /**
     * Sets this node's certificate, which it presents both as a client and as a server. The node
     * does not start unless a CA in {@link #caFile} has issued it. Links are closed when it
     * expires.
     */
    public Builder certificateFile(Path value) {
      return setCertificateFile(value);
    }

    /** Sets the private key of {@link #certificateFile}. */
    public Builder keyFile(Path value) {
      return setKeyFile(value);
    }

    /**
     * Sets whether a gateway is accepted only if its certificate has the DNS name {@code
     * gateway.DATACENTER.paceline} (Consul: {@code verify_server_hostname}). Wildcards do not
     * match. Default: false.
     */
    public Builder verifyNames(boolean value) {
      return setVerifyNames(value);
    }

    /**
     * Sets whether to dial only the join addresses, which must then lead to gateways. Use it with
     * proxies, or for a hub-and-spoke topology. Default: false, so a gateway also dials every
     * gateway that it learns of.
     */
    public Builder joinOnly(boolean value) {
      return setJoinOnly(value);
    }

    /**
     * Sets the services that other datacenters may import: {@code web}, {@code web-*}, {@code *} or
     * {@code tag:public}. With a suffix, as in {@code web@berlin}, a pattern applies to that
     * datacenter only. Patterns add up, and instances with {@link WanConfig#EXPORT_TAG} are
     * exported to all datacenters.
     */
    public Builder exports(List<String> value) {
      for (String pattern : value) {
        Arguments.require(
            pattern.matches("(tag:[^,*@]+|(?!tag:)[^,*@]+\\*?|\\*)(@[^,*@]+)?"),
            "export",
            pattern,
            "be NAME, PREFIX*, * or tag:TAG, optionally with @DATACENTER");
      }
      return setExports(List.copyOf(value));
    }

    /**
     * Sets the services to import before they are first queried. Each entry is a name, or {@code
     * *}.
     */
    public Builder imports(List<String> value) {
      for (String name : value) {
        Arguments.require(
            Names.isValid(name) && name.matches("[^*]+|\\*"),
            "import",
            name,
            "be a service's name or *");
      }
      return setImports(List.copyOf(value));
    }

    /**
     * Sets how long the instances of an unreachable datacenter are still returned, from 5 seconds
     * to 30 days. Default: the setting of the member's gateway, else 15 minutes.
     */
    public Builder staleTime(Duration value) {
      boolean valid =
          value.compareTo(Duration.ofNanos(WanLimits.TIMEOUT_NANOS)) >= 0
              && value.compareTo(Duration.ofNanos(WanLimits.AGE_NANOS)) <= 0;
      Arguments.require(valid, "stale time", value, "be between 5 seconds and 30 days");
      return setStaleTime(value);
    }

    /**
     * Sets the only datacenters to fail over to, in order. Others can still be read by their names.
     * Default: the setting of the member's gateway, or else all datacenters, ordered by round trip.
     */
    public Builder failoverOrder(List<String> value) {
      return setFailoverOrder(names("failover order", value));
    }

    private static List<String> names(String what, List<String> value) {
      Arguments.require(
          value.size() <= WanLimits.DATACENTERS,
          what,
          value,
          "be at most " + WanLimits.DATACENTERS + " names");
      value.forEach(
          name ->
              Arguments.require(
                  Names.isValid(name) && !name.contains(","),
                  "datacenter",
                  name,
                  "be 1 to 255 bytes without a comma"));
      return value.stream().map(Names::lowerCase).toList();
    }

    /**
     * Sets whether the exported services come from {@code Wan.exportFrom}, for example from Consul.
     * If a datacenter has such candidates, only they are elected. Default: false.
     */
    public Builder externalSource(boolean value) {
      return setExternalSource(value);
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException if only some of the TLS files are set, or if {@link
     *     #verifyNames} is set without them
     */
    public WanConfig build() {
      WanConfig config = autoBuild();
      boolean tls = config.caFile().isPresent();
      if (config.certificateFile().isPresent() != tls || config.keyFile().isPresent() != tls) {
        throw new IllegalArgumentException("a CA, a certificate and a key must be set together");
      }
      if (config.verifyNames() && !tls) {
        throw new IllegalArgumentException(
            "verifying the names of gateways needs a CA, a certificate and a key");
      }
      return config;
    }

    abstract Builder setCandidate(boolean value);

    abstract Builder setJoin(List<String> value);

    abstract Builder setDatacenters(List<String> value);

    abstract Builder setBind(InetSocketAddress value);

    abstract Builder setAdvertise(HostAndPort value);

    abstract Builder setCaFile(Path value);

    abstract Builder setCertificateFile(Path value);

    abstract Builder setKeyFile(Path value);

    abstract Builder setVerifyNames(boolean value);

    abstract Builder setJoinOnly(boolean value);

    abstract Builder setExports(List<String> value);

    abstract Builder setImports(List<String> value);

    abstract Builder setStaleTime(Duration value);

    abstract Builder setFailoverOrder(List<String> value);

    abstract Builder setExternalSource(boolean value);

    abstract WanConfig autoBuild();
  }
}
