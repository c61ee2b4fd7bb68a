package io.paceline.service.checks;

import io.paceline.service.HealthStatus;
import io.paceline.service.HostAndPort;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * How one instance is checked by the process that owns it. Immutable: each method gives a changed
 * copy, or throws {@link IllegalArgumentException} if the value does not fit the check.
 *
 * <pre>{@code
 * HealthCheck.http("http://127.0.0.1:8080/healthz")
 *     .interval(Duration.ofSeconds(5))
 *     .failuresBeforeCritical(3)
 *     .deregisterAfter(Duration.ofMinutes(10))
 * }</pre>
 *
 * <p>A check begins critical and stays so until its first run, at a random moment within the first
 * interval; {@link #initially} changes that.
 */
public final class HealthCheck {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final Duration TIME_MIN = Duration.ofNanos(1);
  private static final Duration TIME_MAX = Duration.ofDays(150 * 365); // fits a long of nanoseconds
  private static final int THRESHOLD_MAX = 1_000;

  private final String type;
  private final CheckSource source;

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

  private HealthCheck(String type, CheckSource source) {
    this.type = type;
    this.source = source;
    this.id = type;
  }

  /**
   * The service reports by itself, at least this often; see {@link ServiceRegistry#report}. Without
   * a report in time it is critical.
   */
  public static HealthCheck ttl(Duration ttl) {
    return new HealthCheck("ttl", new CheckSource.Ttl()).interval(ttl);
  }

  /**
   * A GET, by HTTP or HTTPS with the JVM's trust. 2xx passes, 429 is a warning, all else critical.
   * See {@link #request}, {@link #followRedirects} and {@link #tls}.
   */
  public static HealthCheck http(String url) {
    return http(url, Map.of());
  }

  /** A GET with these headers, for instance a token; they are not gossiped. */
  public static HealthCheck http(String url, Map<String, String> headers) {
    HttpCheckRequest request =
        new HttpCheckRequest("GET", HttpCheckRequest.parse(url), headers, "");
    return new HealthCheck("http", new HttpProbe(request, CheckTls.VERIFIED, false));
  }

  /** Passes if a connection is accepted. */
  public static HealthCheck tcp(String host, int port) {
    return new HealthCheck("tcp", new TcpProbe(target(host, port), null));
  }

  /**
   * {@code grpc.health.v1.Health/Check}, in the clear unless {@link #tls} is set; SERVING passes.
   *
   * @param service whose status; empty for the server as a whole
   */
  public static HealthCheck grpc(String host, int port, String service) {
    if (service.length() > 255) {
      throw new IllegalArgumentException(
          "gRPC service name has " + service.length() + " characters, at most 255 are allowed");
    }
    return new HealthCheck("grpc", new GrpcProbe(target(host, port), service, null));
  }

  /** Sends a datagram; critical only if the host rejects it by ICMP. */
  public static HealthCheck udp(String host, int port) {
    return new HealthCheck("udp", new UdpProbe(target(host, port)));
  }

  /** Passes if an HTTP/2 ping is acknowledged; in the clear unless {@link #tls} is set. */
  public static HealthCheck h2ping(String host, int port) {
    return new HealthCheck("h2ping", new H2PingProbe(target(host, port), null));
  }

  /**
   * Has the health of another instance, and is critical while the catalog does not show it.
   *
   * @param node the instance's node; empty for the local one
   * @param serviceId the instance's id; empty for the health of the node as a whole
   */
  public static HealthCheck alias(String node, String serviceId) {
    return new HealthCheck("alias", new CheckSource.Alias(node, serviceId));
  }

  /**
   * Asks the process itself. An exception is critical, with its message as the output. The callback
   * runs on one of the threads that all checks of a node share: when it takes longer than the
   * timeout it is interrupted, and it is not called again before it has returned.
   */
  public static HealthCheck callback(Callable<CheckResult> callback) {
    return new HealthCheck("callback", (Probe) run -> callback.call());
  }

  /** The method and the body, which may be empty, of an HTTP check. */
  public HealthCheck request(String method, String body) {
    return with(httpProbe().withRequest(method, body));
  }

  /**
   * Whether an HTTP check follows redirects, to addresses that checks may reach; not by default.
   */
  public HealthCheck followRedirects(boolean value) {
    return with(httpProbe().withRedirects(value));
  }

  /** Makes a TCP, gRPC or H2PING check use TLS; sets how an HTTP check does for {@code https}. */
  public HealthCheck tls(CheckTls value) {
    return with(source.withTls(value));
  }

  /** Unique within the instance; by default the type, such as {@code http}. */
  public HealthCheck id(String value) {
    if (value.isEmpty()) {
      throw new IllegalArgumentException("a check needs an id");
    }
    HealthCheck copy = copy();
    copy.id = value;
    return copy;
  }

  /** For people. */
  public HealthCheck name(String value) {
    HealthCheck copy = copy();
    copy.name = value;
    return copy;
  }

  /** For people. */
  public HealthCheck notes(String value) {
    HealthCheck copy = copy();
    copy.notes = value;
    return copy;
  }

  /** From one run to the next, 10 s by default. A run that still goes on is not overtaken. */
  public HealthCheck interval(Duration value) {
    HealthCheck copy = copy();
    copy.interval = requireTime("check interval", value, isTtl() ? TIME_MIN : INTERVAL_MIN);
    return copy;
  }

  /** A run that takes longer is critical; 2 s by default. */
  public HealthCheck timeout(Duration value) {
    HealthCheck copy = copy();
    copy.timeout = requireTime("check timeout", value, TIME_MIN);
    return copy;
  }

  /**
   * How far a run may be from its time, in percent of the interval, 0 to 50; 10 by default. It
   * keeps many checks from meeting at one moment.
   */
  public HealthCheck jitterPercent(int value) {
    if (value < 0 || value > 50) {
      throw new IllegalArgumentException("check jitter (" + value + ") must be 0 to 50 percent");
    }
    HealthCheck copy = copy();
    copy.jitterPercent = value;
    return copy;
  }

  /** Runs in a row with a better result before the status becomes better; 1 by default. */
  public HealthCheck successesBeforePassing(int value) {
    HealthCheck copy = copy();
    copy.successesBeforePassing = requireThreshold(value);
    return copy;
  }

  /**
   * Runs in a row with a worse result before the status becomes worse; 1 by default. Raising it
   * forgives single failures and finds a real one that many intervals later.
   */
  public HealthCheck failuresBeforeCritical(int value) {
    HealthCheck copy = copy();
    copy.failuresBeforeCritical = requireThreshold(value);
    return copy;
  }

  /** Failures in a row before a passing check warns, if it is not critical by then. */
  public HealthCheck failuresBeforeWarning(int value) {
    HealthCheck copy = copy();
    copy.failuresBeforeWarning = requireThreshold(value);
    return copy;
  }

  /** The status before the first run; critical by default. */
  public HealthCheck initially(HealthStatus value) {
    HealthCheck copy = copy();
    copy.initially = value;
    return copy;
  }

  /** Deregisters the service when this check has been critical for so long; never by default. */
  public HealthCheck deregisterAfter(Duration value) {
    HealthCheck copy = copy();
    copy.deregisterAfter = Optional.of(requireTime("deregister after", value, TIME_MIN));
    return copy;
  }

  /** What {@code report} names it by. */
  public String id() {
    return id;
  }

  /** The name of the method that made it, such as {@code ttl} or {@code http}. */
  public String type() {
    return type;
  }

  String name() {
    return name;
  }

  String notes() {
    return notes;
  }

  /** From one run to the next; the TTL of a TTL check. */
  public Duration interval() {
    return interval;
  }

  /** Of one run. */
  public Duration timeout() {
    return timeout;
  }

  int jitterPercent() {
    return jitterPercent;
  }

  int successesBeforePassing() {
    return successesBeforePassing;
  }

  int failuresBeforeWarning() {
    return failuresBeforeWarning;
  }

  int failuresBeforeCritical() {
    return failuresBeforeCritical;
  }

  /**
   * What {@link #of} makes the same check from, for instance after a restart. It may hold secrets:
   * the headers of an HTTP check. Absent for a callback, which is code.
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

  HealthStatus initially() {
    return initially;
  }

  Optional<Duration> deregisterAfter() {
    return deregisterAfter;
  }

  /** Whether the service reports by itself. */
  public boolean isTtl() {
    return source instanceof CheckSource.Ttl;
  }

  CheckSource source() {
    return source;
  }

  private HttpProbe httpProbe() {
    if (source instanceof HttpProbe http) {
      return http;
    }
    throw new IllegalArgumentException(this + " is not an HTTP check");
  }

  private HealthCheck copy() {
    return with(source);
  }

  private HealthCheck with(CheckSource newSource) {
    HealthCheck copy = new HealthCheck(type, newSource);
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

  private static HostAndPort target(String host, int port) {
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port (" + port + ") must be 1 to 65535");
    }
    return new HostAndPort(host, port);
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
    return type + " check \"" + id + "\" every " + interval;
  }
}
