package io.paceline.catalog.registry;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.probe.CheckSource;
import io.paceline.catalog.probe.HttpCheckRequest;
import io.paceline.catalog.probe.Probe;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The definition of a health check, which runs in the process that owns the instance. Immutable.
 * Each type of check has a static method that returns a builder.
 *
 * <pre>{@code
 * HealthCheck.http("http://127.0.0.1:8080/healthz")
 *     .interval(Duration.ofSeconds(5))
 *     .failuresBeforeCritical(3)
 *     .deregisterAfter(Duration.ofMinutes(10))
 *     .build()
 * }</pre>
 *
 * <p>A check begins critical and stays so until its first run, at a random moment within the first
 * interval; {@link Builder#initially} changes that.
 */
public final class HealthCheck {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final Duration TIME_MIN = Duration.ofNanos(1);
  private static final Duration TIME_MAX = Duration.ofDays(150 * 365); // fits a long of nanoseconds
  private static final int THRESHOLD_MAX = 1_000;

  /** A private copy that never changes. */
  private final Builder settings;

  private HealthCheck(Builder builder) {
    settings = builder.copy();
  }

  /**
   * A TTL check: the service must call {@link ServiceRegistry#report} at least this often, or the
   * check becomes critical.
   */
  public static Builder ttl(Duration ttl) {
    return new Builder("ttl", new CheckSource.Ttl()).interval(ttl);
  }

  /**
   * An HTTP or HTTPS GET, using the JVM's trust store. 2xx passes, 429 is a warning, and any other
   * status is critical. See {@link Builder#request}, {@link Builder#followRedirects} and {@link
   * Builder#tls}.
   */
  public static Builder http(String url) {
    return http(url, Map.of());
  }

  /** A GET with these headers, for instance a token; they are not gossiped. */
  public static Builder http(String url, Map<String, String> headers) {
    HttpCheckRequest request =
        new HttpCheckRequest("GET", HttpCheckRequest.parse(url), headers, "");
    return new Builder("http", new Probe.Http(request, Probe.Tls.VERIFIED, false));
  }

  /** Passes if a connection is accepted. */
  public static Builder tcp(String host, int port) {
    return new Builder("tcp", new Probe.Tcp(Probe.target(host, port), null));
  }

  /**
   * {@code grpc.health.v1.Health/Check}, in the clear unless {@link Builder#tls} is set; SERVING
   * passes.
   *
   * @param service the gRPC service to check; empty for the server as a whole
   */
  public static Builder grpc(String host, int port, String service) {
    return new Builder("grpc", new Probe.Grpc(Probe.target(host, port), service, null));
  }

  /** Sends a datagram; critical only if the host rejects it by ICMP. */
  public static Builder udp(String host, int port) {
    return new Builder("udp", new Probe.Udp(Probe.target(host, port)));
  }

  /** Passes if an HTTP/2 ping is acknowledged; in the clear unless {@link Builder#tls} is set. */
  public static Builder h2ping(String host, int port) {
    return new Builder("h2ping", new Probe.H2Ping(Probe.target(host, port), null));
  }

  /**
   * Mirrors the health of another instance, and is critical while the catalog does not show it.
   *
   * @param node the instance's node; empty for the local one
   * @param serviceId the instance's id; empty for the health of the node as a whole
   */
  public static Builder alias(String node, String serviceId) {
    return new Builder(
        "alias",
        new CheckSource.Alias(
            requireNonNull(node, "node"), requireNonNull(serviceId, "serviceId")));
  }

  /**
   * Runs a callback in this process. An exception is critical, with its message as the output. The
   * callback runs on a thread pool shared by the node's checks. It is interrupted after the
   * timeout, and is not called again until it returns.
   */
  public static Builder callback(Callable<CheckResult> callback) {
    Builder builder = new Builder("callback", new CheckSource.Callback());
    builder.callback = Optional.of(requireNonNull(callback, "callback"));
    return builder;
  }

  /** The code that a callback check runs; absent for the other types. */
  public Optional<Callable<CheckResult>> callback() {
    return settings.callback;
  }

  /** A builder with these settings. */
  public Builder toBuilder() {
    return settings.copy();
  }

  /** The id, as passed to {@code report}. */
  public String id() {
    return settings.id;
  }

  /** The name of the method that made it, such as {@code ttl} or {@code http}. */
  public String type() {
    return settings.type;
  }

  /** The display name. */
  public String name() {
    return settings.name;
  }

  /** Free-form notes for operators. */
  public String notes() {
    return settings.notes;
  }

  /** The time between runs, or the TTL of a TTL check. */
  public Duration interval() {
    return settings.interval;
  }

  /** The timeout of one run. */
  public Duration timeout() {
    return settings.timeout;
  }

  /** See {@link Builder#jitterPercent}. */
  public int jitterPercent() {
    return settings.jitterPercent;
  }

  /** See {@link Builder#successesBeforePassing}. */
  public int successesBeforePassing() {
    return settings.successesBeforePassing;
  }

  /** See {@link Builder#failuresBeforeWarning}. */
  public int failuresBeforeWarning() {
    return settings.failuresBeforeWarning;
  }

  /** See {@link Builder#failuresBeforeCritical}. */
  public int failuresBeforeCritical() {
    return settings.failuresBeforeCritical;
  }

  /**
   * The definition from which {@link #of} recreates this check, for instance after a restart. It
   * may contain secrets, such as HTTP headers. Absent for a callback, which cannot be stored.
   */
  public Optional<Map<String, String>> definition() {
    return CheckDefinition.of(this);
  }

  /**
   * The check that a definition describes. Unknown keys are ignored.
   *
   * @throws IllegalArgumentException if it does not come from {@link #definition}
   */
  public static HealthCheck of(Map<String, String> definition) {
    return CheckDefinition.read(definition);
  }

  /** See {@link Builder#initially}. */
  public HealthStatus initially() {
    return settings.initially;
  }

  /** See {@link Builder#deregisterAfter}. */
  public Optional<Duration> deregisterAfter() {
    return settings.deregisterAfter;
  }

  /** Whether this is a TTL check. */
  public boolean isTtl() {
    return settings.source instanceof CheckSource.Ttl;
  }

  CheckSource source() {
    return settings.source;
  }

  private static Duration requireTime(String what, Duration value, Duration min) {
    if (value.compareTo(min) < 0 || value.compareTo(TIME_MAX) > 0) {
      throw new IllegalArgumentException(
          what + " (" + value + ") must be " + min + " to 150 years");
    }
    return value;
  }

  private static int requireThreshold(int value) {
    if (value < 1 || value > THRESHOLD_MAX) {
      throw new IllegalArgumentException(
          "check threshold (" + value + ") must be 1 to " + THRESHOLD_MAX);
    }
    return value;
  }

  /** Without addresses or headers, which may hold secrets. */
  @Override
  public String toString() {
    return type() + " check \"" + id() + "\" every " + interval();
  }

  /**
   * Collects the settings. A setter throws {@link IllegalArgumentException} if the value is invalid
   * for the check. Not thread-safe.
   */
  public static final class Builder {
    private final String type;
    private CheckSource source;
    private Optional<Callable<CheckResult>> callback = Optional.empty();

    private String id;
    private String name = "";
    private String notes = "";
    private Duration interval = INTERVAL;
    private Duration timeout = TIMEOUT;
    private int jitterPercent = 10;
    private int successesBeforePassing = 1;
    private int failuresBeforeWarning = THRESHOLD_MAX;
    private int failuresBeforeCritical = 1;
    private HealthStatus initially = HealthStatus.CRITICAL;
    private Optional<Duration> deregisterAfter = Optional.empty();

    Builder(String type, CheckSource source) {
      this.type = type;
      this.source = source;
      this.id = type;
    }

    /** The method and the body, which may be empty, of an HTTP check. */
    public Builder request(String method, String body) {
      Probe.Http http = httpProbe();
      HttpCheckRequest request =
          new HttpCheckRequest(method, http.request().uri(), http.request().headers(), body);
      source = new Probe.Http(request, http.tls(), http.followsRedirects());
      return this;
    }

    /**
     * Whether an HTTP check follows redirects, to addresses that checks may reach; not by default.
     */
    public Builder followRedirects(boolean value) {
      Probe.Http http = httpProbe();
      source = new Probe.Http(http.request(), http.tls(), value);
      return this;
    }

    /** Enables TLS for a TCP, gRPC or H2PING check, or configures it for {@code https} URLs. */
    public Builder tls(CheckTls value) {
      source = source.withTls(requireNonNull(value, "tls").settings());
      return this;
    }

    /** Unique within the instance; by default the type, such as {@code http}. */
    public Builder id(String value) {
      if (value.isEmpty()) {
        throw new IllegalArgumentException("a check needs an id");
      }
      id = value;
      return this;
    }

    /** A display name. */
    public Builder name(String value) {
      name = requireNonNull(value, "name");
      return this;
    }

    /** Free-form notes for operators. */
    public Builder notes(String value) {
      notes = requireNonNull(value, "notes");
      return this;
    }

    /** The time between runs; 10 s by default. Runs never overlap. */
    public Builder interval(Duration value) {
      interval =
          requireTime(
              "check interval", value, source instanceof CheckSource.Ttl ? TIME_MIN : INTERVAL_MIN);
      return this;
    }

    /** A run that takes longer is critical; 2 s by default. */
    public Builder timeout(Duration value) {
      timeout = requireTime("check timeout", value, TIME_MIN);
      return this;
    }

    /**
     * The random variation of the interval in percent, 0 to 50; 10 by default. It keeps many checks
     * from running at the same moment.
     */
    public Builder jitterPercent(int value) {
      if (value < 0 || value > 50) {
        throw new IllegalArgumentException("check jitter (" + value + ") must be 0 to 50 percent");
      }
      jitterPercent = value;
      return this;
    }

    /** The number of consecutive better results needed to improve the status; 1 by default. */
    public Builder successesBeforePassing(int value) {
      successesBeforePassing = requireThreshold(value);
      return this;
    }

    /**
     * The number of consecutive worse results needed to worsen the status; 1 by default. A higher
     * value tolerates isolated failures, but each increment delays detection by one interval.
     */
    public Builder failuresBeforeCritical(int value) {
      failuresBeforeCritical = requireThreshold(value);
      return this;
    }

    /** Failures in a row before a passing check warns, if it is not critical by then. */
    public Builder failuresBeforeWarning(int value) {
      failuresBeforeWarning = requireThreshold(value);
      return this;
    }

    /** The status before the first run; critical by default. */
    public Builder initially(HealthStatus value) {
      initially = requireNonNull(value, "initially");
      return this;
    }

    /** Deregisters the service when this check has been critical for so long; never by default. */
    public Builder deregisterAfter(Duration value) {
      deregisterAfter = Optional.of(requireTime("deregister after", value, TIME_MIN));
      return this;
    }

    /** The check; later changes to this builder do not affect it. */
    public HealthCheck build() {
      return new HealthCheck(this);
    }

    private Probe.Http httpProbe() {
      if (source instanceof Probe.Http http) {
        return http;
      }
      throw new IllegalArgumentException(type + " check \"" + id + "\" is not an HTTP check");
    }

    private Builder copy() {
      Builder copy = new Builder(type, source);
      copy.callback = callback;
      copy.id = id;
      copy.name = name;
      copy.notes = notes;
      copy.interval = interval;
      copy.timeout = timeout;
      copy.jitterPercent = jitterPercent;
      copy.successesBeforePassing = successesBeforePassing;
      copy.failuresBeforeCritical = failuresBeforeCritical;
      copy.failuresBeforeWarning = failuresBeforeWarning;
      copy.initially = initially;
      copy.deregisterAfter = deregisterAfter;
      return copy;
    }
  }
}
