package io.paceline.consul;

import static java.util.Objects.requireNonNull;

import io.paceline.validation.Arguments;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** Which Consul servers to connect to, and how. Immutable. */
public final class ConsulConfig {

  private final List<ConsulAddress> servers;
  private final ConsulToken token;
  private final Optional<SSLContext> tls;
  private final Optional<String> tlsServerName;
  private final Timeouts timeouts;
  private final int bodyBytesMax;

  private ConsulConfig(Builder builder) {
    servers = builder.servers;
    token = builder.token;
    tls = builder.tls;
    tlsServerName = builder.tlsServerName;
    timeouts = builder.timeouts;
    bodyBytesMax = builder.bodyBytesMax;
  }

  /** The defaults; see {@link #builder}. */
  public static ConsulConfig of(String... servers) {
    return builder(servers).build();
  }

  /**
   * A builder for these servers.
   *
   * @throws IllegalArgumentException if {@link ConsulAddress#parse} rejects an address
   */
  public static Builder builder(String... servers) {
    return new Builder(Stream.of(servers).map(ConsulAddress::parse).distinct().toList());
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder(servers);
    builder.token = token;
    builder.tls = tls;
    builder.tlsServerName = tlsServerName;
    builder.timeouts = timeouts;
    builder.bodyBytesMax = bodyBytesMax;
    return builder;
  }

  /** The configured servers. Server discovery never removes them. */
  public List<ConsulAddress> servers() {
    return servers;
  }

  /** See {@link Builder#token}. */
  public ConsulToken token() {
    return token;
  }

  /** See {@link Builder#tls}. */
  public Optional<SSLContext> tls() {
    return tls;
  }

  /** See {@link Builder#tlsServerName}. */
  public Optional<String> tlsServerName() {
    return tlsServerName;
  }

  /** See {@link Builder#connectTimeout}. */
  public Duration connectTimeout() {
    return timeouts.connect();
  }

  /** See {@link Builder#requestTimeout}. */
  public Duration requestTimeout() {
    return timeouts.request();
  }

  /** See {@link Builder#blockingQueryWait}. */
  public Duration blockingQueryWait() {
    return timeouts.hold();
  }

  Timeouts timeouts() {
    return timeouts;
  }

  /** See {@link Builder#bodyBytesMax}. */
  public int bodyBytesMax() {
    return bodyBytesMax;
  }

  /** Without the secret of the token. */
  @Override
  public String toString() {
    return "ConsulConfig[" + servers + ", " + token + "]";
  }

  /** The timeouts of requests; see the builder. */
  record Timeouts(Duration connect, Duration request, Duration hold) {
    static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(10), Duration.ofSeconds(55));

    Timeouts {
      Arguments.positive("connectTimeout", connect);
      Arguments.positive("requestTimeout", request);
      Arguments.positive("blockingQueryWait", hold);
      if (hold.compareTo(Duration.ofMinutes(10)) > 0) {
        throw new IllegalArgumentException(
            "blockingQueryWait (" + hold + ") must be <= 10 min, Consul's limit");
      }
    }

    /** The server adds up to a sixteenth of the wait as jitter. */
    Duration blocking(Duration waited) {
      return waited.plus(waited.dividedBy(16)).plus(request);
    }
  }

  /**
   * Collects the settings. A setter throws {@link IllegalArgumentException} if its value is
   * invalid. Not thread-safe.
   */
  public static final class Builder {
    private final List<ConsulAddress> servers;
    private ConsulToken token = ConsulToken.NONE;
    private Optional<SSLContext> tls = Optional.empty();
    private Optional<String> tlsServerName = Optional.empty();
    private Timeouts timeouts = Timeouts.DEFAULT;
    private int bodyBytesMax = 32 << 20;

    private Builder(List<ConsulAddress> servers) {
      if (servers.isEmpty()) {
        throw new IllegalArgumentException("at least one Consul server is needed");
      }
      this.servers = servers;
    }

    /** The ACL token of this process's own requests. It is sent in a header. Default: none. */
    public Builder token(ConsulToken value) {
      token = requireNonNull(value, "token");
      return this;
    }

    /**
     * Trust and client certificate for {@code https} addresses. Host names are always verified.
     * Default: the JVM's context.
     */
    public Builder tls(SSLContext value) {
      tls = Optional.of(value);
      return this;
    }

    /**
     * The name that the servers' certificates must have, such as {@code server.dc1.consul} from
     * {@code consul tls cert create}. Default: the host of each address.
     */
    public Builder tlsServerName(String value) {
      tlsServerName = Optional.of(value);
      return this;
    }

    /** The timeout for opening a connection or leasing one from the pool. Default: 2 s. */
    public Builder connectTimeout(Duration value) {
      timeouts = new Timeouts(value, timeouts.request(), timeouts.hold());
      return this;
    }

    /**
     * The timeout of a complete non-blocking request. A server holds a write for up to 7 s while it
     * waits for a leader, so a shorter timeout can abort writes that would succeed. Default: 10 s.
     */
    public Builder requestTimeout(Duration value) {
      timeouts = new Timeouts(timeouts.connect(), value, timeouts.hold());
      return this;
    }

    /**
     * How long a server holds a blocking query (Consul: {@code wait}), at most 10 min. Proxies
     * often time out at 60 s. Default: 55 s.
     */
    public Builder blockingQueryWait(Duration value) {
      timeouts = new Timeouts(timeouts.connect(), timeouts.request(), value);
      return this;
    }

    /**
     * The longest response that is buffered, at least 1,024 bytes; 1,000 instances take about 2 MB.
     * Default: 32 MiB.
     */
    public Builder bodyBytesMax(int value) {
      if (value < 1024) {
        throw new IllegalArgumentException("bodyBytesMax (" + value + ") must be >= 1024");
      }
      bodyBytesMax = value;
      return this;
    }

    /** The configuration. */
    public ConsulConfig build() {
      return new ConsulConfig(this);
    }
  }
}
