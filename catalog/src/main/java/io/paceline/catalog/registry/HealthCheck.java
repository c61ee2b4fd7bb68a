package io.paceline.catalog.registry;

import static io.paceline.catalog.probe.CheckSource.text;
import static java.util.Objects.requireNonNull;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.probe.CheckSource;
import io.paceline.catalog.probe.HttpCheckRequest;
import io.paceline.catalog.probe.Probe;
import io.paceline.validation.Arguments;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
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
 * interval; {@link Builder#initially} changes that. It is also critical if it has had no result for
 * two intervals, its timeout and 5 s, for instance because the process was paused.
 */
@AutoValue
public abstract class HealthCheck {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final Duration TIME_MIN = Duration.ofNanos(1);
  private static final Duration TIME_MAX = Duration.ofDays(150 * 365); // fits a long of nanoseconds
  private static final int THRESHOLD_MAX = 1_000;

  HealthCheck() {}

  /**
   * A TTL check: the service must call {@link ServiceRegistry#report} at least this often, or the
   * check becomes critical.
   */
  public static Builder ttl(Duration ttl) {
    return builder("ttl", new CheckSource.Ttl()).interval(ttl);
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
    return builder("http", new Probe.Http(request, Probe.Tls.VERIFIED, false));
  }

  /** Passes if a connection is accepted. */
  public static Builder tcp(String host, int port) {
    return builder("tcp", new Probe.Tcp(Probe.target(host, port), null));
  }

  /**
   * {@code grpc.health.v1.Health/Check}, in the clear unless {@link Builder#tls} is set; SERVING
   * passes.
   *
   * @param service the gRPC service to check; empty for the server as a whole
   */
  public static Builder grpc(String host, int port, String service) {
    return builder("grpc", new Probe.Grpc(Probe.target(host, port), service, null));
  }

  /** Sends a datagram; critical only if the host rejects it by ICMP. */
  public static Builder udp(String host, int port) {
    return builder("udp", new Probe.Udp(Probe.target(host, port)));
  }

  /** Passes if an HTTP/2 ping is acknowledged; in the clear unless {@link Builder#tls} is set. */
  public static Builder h2ping(String host, int port) {
    return builder("h2ping", new Probe.H2Ping(Probe.target(host, port), null));
  }

  /**
   * Mirrors the health of another instance, and is critical while the catalog does not show it.
   *
   * @param node the instance's node; empty for the local one
   * @param serviceId the instance's id; empty for the health of the node as a whole
   */
  public static Builder alias(String node, String serviceId) {
    return builder(
        "alias",
        new CheckSource.Alias(
            requireNonNull(node, "node"), requireNonNull(serviceId, "serviceId")));
  }

  /**
   * Runs a callback in this process. An exception is critical, with its message as the output. The
   * callback has a thread to itself while it runs. It is interrupted after the timeout, and is not
   * called again until it returns.
   */
  public static Builder callback(Callable<CheckResult> callback) {
    return builder("callback", new CheckSource.Callback()).callback(callback);
  }

  private static Builder builder(String type, CheckSource source) {
    return new AutoValue_HealthCheck.Builder()
        .type(type)
        .source(source)
        .id(type)
        .name("")
        .notes("")
        .interval(INTERVAL)
        .timeout(TIMEOUT)
        .jitterPercent(10)
        .watchConnection(List.of("http", "grpc", "h2ping").contains(type))
        .successesBeforePassing(1)
        .failuresBeforeWarning(THRESHOLD_MAX)
        .failuresBeforeCritical(1)
        .initially(HealthStatus.CRITICAL);
  }

  /** The code that a callback check runs; absent for the other types. */
  public abstract Optional<Callable<CheckResult>> callback();

  /** A builder with these settings. */
  public abstract Builder toBuilder();

  /** The id, as passed to {@code report}. */
  public abstract String id();

  /** The name of the method that made it, such as {@code ttl} or {@code http}. */
  public abstract String type();

  /** The display name. */
  public abstract String name();

  /** Free-form notes for operators. */
  public abstract String notes();

  /** The time between runs, or the TTL of a TTL check. */
  public abstract Duration interval();

  /** The timeout of one run. */
  public abstract Duration timeout();

  /** See {@link Builder#jitterPercent}. */
  public abstract int jitterPercent();

  /** See {@link Builder#watchConnection}. */
  public abstract boolean watchConnection();

  /** See {@link Builder#successesBeforePassing}. */
  public abstract int successesBeforePassing();

  /** See {@link Builder#failuresBeforeWarning}. */
  public abstract int failuresBeforeWarning();

  /** See {@link Builder#failuresBeforeCritical}. */
  public abstract int failuresBeforeCritical();

  /**
   * The definition from which {@link #of} recreates this check, for instance after a restart. It
   * may contain secrets, such as HTTP headers. Absent for a callback, which cannot be stored.
   */
  public Optional<Map<String, String>> definition() {
    if (callback().isPresent()) {
      return Optional.empty();
    }
    Map<String, String> all = new LinkedHashMap<>();
    source().writeTo(all);
    all.put("type", type());
    all.put("id", id());
    all.put("name", name());
    all.put("notes", notes());
    all.put("interval", interval().toString());
    all.put("timeout", timeout().toString());
    all.put("jitter", Integer.toString(jitterPercent()));
    all.put("watch-connection", Boolean.toString(watchConnection()));
    all.put("successes", Integer.toString(successesBeforePassing()));
    all.put("failures", Integer.toString(failuresBeforeCritical()));
    all.put("failures-before-warning", Integer.toString(failuresBeforeWarning()));
    all.put("initially", initially().text());
    deregisterAfter().ifPresent(after -> all.put("deregister-after", after.toString()));
    return Optional.of(all);
  }

  /**
   * The check that a definition describes. Unknown keys are ignored.
   *
   * @throws IllegalArgumentException if it does not come from {@link #definition}
   */
  public static HealthCheck of(Map<String, String> definition) {
    try {
      Builder check =
          builder(text(definition, "type"), CheckSource.read(definition))
              .id(text(definition, "id"))
              .name(text(definition, "name"))
              .notes(text(definition, "notes"))
              .interval(Duration.parse(text(definition, "interval")))
              .timeout(Duration.parse(text(definition, "timeout")))
              .jitterPercent(number(definition, "jitter"))
              .successesBeforePassing(number(definition, "successes"))
              .failuresBeforeCritical(number(definition, "failures"))
              .failuresBeforeWarning(number(definition, "failures-before-warning"))
              .initially(HealthStatus.parse(text(definition, "initially")));
      if (definition.containsKey("watch-connection")) {
        check.watchConnection(Boolean.parseBoolean(text(definition, "watch-connection")));
      }
      if (definition.containsKey("deregister-after")) {
        check.deregisterAfter(Duration.parse(text(definition, "deregister-after")));
      }
      return check.build();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("not the definition of a check: " + e.getMessage(), e);
    }
  }

  private static int number(Map<String, String> definition, String key) {
    return Integer.parseInt(text(definition, key));
  }

  /** See {@link Builder#initially}. */
  public abstract HealthStatus initially();

  /** See {@link Builder#deregisterAfter}. */
  public abstract Optional<Duration> deregisterAfter();

  /** Whether this is a TTL check. */
  public boolean isTtl() {
    return source() instanceof CheckSource.Ttl;
  }

  abstract CheckSource source();

  private static void requireTime(String what, Duration value, Duration min) {
    boolean valid = value.compareTo(min) >= 0 && value.compareTo(TIME_MAX) <= 0;
    Arguments.require(valid, what, value, "be " + min + " to 150 years");
  }

  private static void requireThreshold(int value) {
    Arguments.require(
        value >= 1 && value <= THRESHOLD_MAX, "check threshold", value, "be 1 to " + THRESHOLD_MAX);
  }

  /** Without addresses or headers, which may hold secrets. */
  @Override
  public final String toString() {
    return type() + " check \"" + id() + "\" every " + interval();
  }

  /**
   * Collects the settings. A setter that does not apply to the type of the check throws {@link
   * IllegalArgumentException}. Not thread-safe.
   */
  @AutoValue.Builder
  public abstract static class Builder {
    Builder() {}

    /** The method and the body, which may be empty, of an HTTP check. */
    public Builder request(String method, String body) {
      Probe.Http http = httpProbe();
      HttpCheckRequest request =
          new HttpCheckRequest(method, http.request().uri(), http.request().headers(), body);
      return source(new Probe.Http(request, http.tls(), http.followsRedirects()));
    }

    /**
     * Whether an HTTP check follows redirects, to addresses that checks may reach; not by default.
     * Its headers go only to the scheme, host and port of its URL.
     */
    public Builder followRedirects(boolean value) {
      Probe.Http http = httpProbe();
      return source(new Probe.Http(http.request(), http.tls(), value));
    }

    /** Enables TLS for a TCP, gRPC or H2PING check, or configures it for {@code https} URLs. */
    public Builder tls(Tls value) {
      return source(source().withTls(requireNonNull(value, "tls").settings()));
    }

    /** Unique within the instance; by default the type, such as {@code http}. */
    public abstract Builder id(String value);

    /** A display name. */
    public abstract Builder name(String value);

    /** Free-form notes for operators. */
    public abstract Builder notes(String value);

    /** The time between runs; 10 s by default. Runs never overlap. */
    public abstract Builder interval(Duration value);

    /** A run that takes longer is critical; 2 s by default. */
    public abstract Builder timeout(Duration value);

    /**
     * The random variation of the interval in percent, 0 to 50; 10 by default. It keeps many checks
     * from running at the same moment.
     */
    public abstract Builder jitterPercent(int value);

    /**
     * Whether to hold an idle connection to the target while the check passes. If it is closed and
     * the target no longer responds, the check is critical at once, regardless of the interval and
     * of {@link #failuresBeforeCritical}. On by default for HTTP, gRPC and H2PING; an HTTP server
     * is watched only if it keeps connections alive and serves a second one meanwhile. Turn it on
     * for a TCP check only if an idle client does not block the server.
     */
    public abstract Builder watchConnection(boolean value);

    /** The number of consecutive better results needed to improve the status; 1 by default. */
    public abstract Builder successesBeforePassing(int value);

    /**
     * The number of consecutive worse results needed to worsen the status; 1 by default. A higher
     * value tolerates isolated failures, but each increment delays detection by one interval.
     */
    public abstract Builder failuresBeforeCritical(int value);

    /** Failures in a row before a passing check warns, if it is not critical by then. */
    public abstract Builder failuresBeforeWarning(int value);

    /** The status before the first run; critical by default. */
    public abstract Builder initially(HealthStatus value);

    /** Deregisters the service when this check has been critical for so long; never by default. */
    public abstract Builder deregisterAfter(Duration value);

    /**
     * The check; later changes to this builder do not affect it.
     *
     * @throws IllegalArgumentException if a value is out of its range
     */
    public HealthCheck build() {
      HealthCheck check = autoBuild();
      if (check.id().isEmpty()) {
        throw new IllegalArgumentException("a check needs an id");
      }
      requireTime("check interval", check.interval(), check.isTtl() ? TIME_MIN : INTERVAL_MIN);
      requireTime("check timeout", check.timeout(), TIME_MIN);
      check.deregisterAfter().ifPresent(after -> requireTime("deregister after", after, TIME_MIN));
      if (check.watchConnection()
          && (!(check.source() instanceof Probe) || check.source() instanceof Probe.Udp)) {
        throw new IllegalArgumentException(
            check.type() + " check \"" + check.id() + "\" has no connection to watch");
      }
      int jitter = check.jitterPercent();
      Arguments.require(jitter >= 0 && jitter <= 50, "check jitter", jitter, "be 0 to 50 percent");
      requireThreshold(check.successesBeforePassing());
      requireThreshold(check.failuresBeforeWarning());
      requireThreshold(check.failuresBeforeCritical());
      return check;
    }

    private Probe.Http httpProbe() {
      if (source() instanceof Probe.Http http) {
        return http;
      }
      throw new IllegalArgumentException(type() + " check \"" + id() + "\" is not an HTTP check");
    }

    abstract Builder type(String value);

    abstract Builder source(CheckSource value);

    abstract Builder callback(Callable<CheckResult> value);

    abstract String type();

    abstract String id();

    abstract CheckSource source();

    abstract HealthCheck autoBuild();
  }

  /** How a check uses TLS (Consul: {@code TLSSkipVerify}, {@code TLSServerName}). Immutable. */
  public static final class Tls {
    /** The JVM must trust the certificate, and it must be issued for the server's name. */
    public static final Tls VERIFIED = new Tls(Probe.Tls.VERIFIED);

    /** Accepts any certificate, so the check's headers may reach an impostor. */
    public static final Tls UNVERIFIED = new Tls(new Probe.Tls(false, ""));

    private final Probe.Tls settings;

    private Tls(Probe.Tls settings) {
      this.settings = settings;
    }

    /**
     * A copy that asks for this name (SNI, RFC 6066 section 3) and expects it in the certificate.
     *
     * @param value empty, the default, for the host that the check connects to
     * @throws IllegalArgumentException if it is neither a host name nor an IP address
     */
    public Tls serverName(String value) {
      return new Tls(new Probe.Tls(settings.verifies(), value));
    }

    Probe.Tls settings() {
      return settings;
    }
  }
}
