package io.paceline.http.registration;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.RegisteredCheck;
import io.paceline.http.checks.CheckTargets;
import io.paceline.http.json.JsonInput;
import io.paceline.http.routing.HttpProblem;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Reads Consul's definition of a check. Script and Docker checks are rejected on purpose: access to
 * the API must not allow a client to run programs.
 */
public final class CheckJson {
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(10); // as in Consul
  private static final Duration REAP_MIN = Duration.ofMinutes(1); // as in Consul

  private final ProbeJson probe;
  private String id = "";
  private String name = "";
  private String notes = "";
  private String serviceId = "";
  private String aliasNode = "";
  private String aliasService = "";
  private Duration ttl = Duration.ZERO;
  private Duration interval = Duration.ZERO;
  private Duration timeout = Duration.ZERO;
  private Duration reapAfter = Duration.ZERO;
  private String status = "";
  private int successes;
  private int failures;
  private int failuresBeforeWarning;

  private CheckJson(JsonObject json, CheckTargets targets) {
    this.probe = new ProbeJson(targets);
    for (Map.Entry<String, JsonElement> field : json.entrySet()) {
      if (!field.getValue().isJsonNull()) {
        set(field.getKey(), field.getValue());
      }
    }
  }

  /** Parses a check inside a service registration. The defaults apply to absent fields. */
  static HealthCheck ofService(
      JsonObject json, ServiceInstance service, String idDefault, CheckTargets targets) {
    CheckJson check = new CheckJson(json, targets);
    check.probe.resolvePath(service);
    String nameDefault = "Service '" + service.service() + "' check";
    return check.read(check.id.isEmpty() ? idDefault : check.id, check.orElse(nameDefault));
  }

  /** Parses a standalone check. It belongs to the service that it names, or else to the node. */
  public static RegisteredCheck alone(JsonObject json, CheckTargets targets) {
    CheckJson check = new CheckJson(json, targets);
    if (check.name.isEmpty()) {
      throw new HttpProblem(400, "Missing check name");
    }
    return RegisteredCheck.of(
        check.serviceId, check.read(check.id.isEmpty() ? check.name : check.id, check.name));
  }

  private String orElse(String nameDefault) {
    return name.isEmpty() ? nameDefault : name;
  }

  private void set(String field, JsonElement value) {
    String key = field.toLowerCase(Locale.ROOT).replace("_", "");
    switch (key) {
      case "id", "checkid" -> id = JsonInput.string(field, value);
      case "name" -> name = JsonInput.string(field, value);
      case "notes" -> notes = JsonInput.string(field, value);
      case "serviceid" -> serviceId = JsonInput.string(field, value);
      case "status" -> status = JsonInput.string(field, value);
      case "aliasnode" -> aliasNode = JsonInput.string(field, value);
      case "aliasservice" -> aliasService = JsonInput.string(field, value);
      case "ttl" -> ttl = JsonInput.duration(field, value);
      case "interval" -> interval = JsonInput.duration(field, value);
      case "timeout" -> timeout = JsonInput.duration(field, value);
      case "deregistercriticalserviceafter" -> reapAfter = JsonInput.duration(field, value);
      case "successbeforepassing" -> successes = JsonInput.integer(field, value);
      case "failuresbeforecritical" -> failures = JsonInput.integer(field, value);
      case "failuresbeforewarning" -> failuresBeforeWarning = JsonInput.integer(field, value);
      case "args", "scriptargs", "script", "dockercontainerid" ->
          UnsupportedField.SCRIPT.reject(field, value);
      case "osservice" -> UnsupportedField.OS_SERVICE.reject(field, value);
      case "exposedport", "proxyhttp", "proxygrpc" -> UnsupportedField.MESH.reject(field, value);
      case "namespace", "partition" -> UnsupportedField.TENANCY.reject(field, value);
      case "token", "shell", "outputmaxsize" -> {} // no ACLs, no scripts, always 512 bytes
      default -> probe.set(key, field, value);
    }
  }

  public static HealthStatus status(String text) {
    for (HealthStatus status : HealthStatus.values()) {
      if (status.text().equals(text)) {
        return status;
      }
    }
    throw new HttpProblem(400, "Invalid check status: '" + text + "'");
  }

  /** The interval as Consul reports it. A TTL check has none. */
  public static Duration interval(HealthCheck check) {
    return isPassive(check) ? Duration.ZERO : check.interval();
  }

  /** Likewise; zero for the default. */
  public static Duration timeout(HealthCheck check) {
    return isPassive(check) || check.timeout().equals(TIMEOUT) ? Duration.ZERO : check.timeout();
  }

  private static boolean isPassive(HealthCheck check) {
    return check.isTtl() || check.type().equals("alias");
  }

  private HealthCheck read(String checkId, String checkName) {
    HealthCheck.Builder check =
        healthCheck()
            .id(checkId)
            .name(checkName)
            .notes(notes)
            .initially(status.isEmpty() ? HealthStatus.CRITICAL : status(status));
    if (!reapAfter.isZero()) {
      check.deregisterAfter(atLeast(REAP_MIN, reapAfter));
    }
    if (failuresBeforeWarning > 0) {
      check.failuresBeforeWarning(failuresBeforeWarning);
    }
    return check
        .successesBeforePassing(Math.max(1, successes))
        .failuresBeforeCritical(Math.max(1, failures))
        .build();
  }

  /** The messages are Consul's. */
  private HealthCheck.Builder healthCheck() {
    require(interval.isZero() || ttl.isZero(), "Interval and TTL cannot both be specified");
    require(
        failuresBeforeWarning <= failures,
        "FailuresBeforeWarning can't be higher than FailuresBeforeCritical");
    boolean alias = !aliasNode.isEmpty() || !aliasService.isEmpty();
    Optional<HealthCheck.Builder> probing = probe.check();
    if (probing.isPresent()) {
      require(
          interval.compareTo(Duration.ZERO) > 0,
          "Interval must be > 0 for Script, HTTP, H2PING, TCP, UDP or OSService checks");
      require(!alias, "Interval cannot be set for Alias checks");
      return probing
          .get()
          .interval(atLeast(INTERVAL_MIN, interval))
          .timeout(timeout.isZero() ? TIMEOUT : timeout);
    }
    if (alias) {
      require(ttl.isZero(), "TTL must be not be set for Alias checks");
      return HealthCheck.alias(aliasNode, aliasService);
    }
    require(ttl.compareTo(Duration.ZERO) > 0, "TTL must be > 0 for TTL checks");
    return HealthCheck.ttl(ttl);
  }

  /** Consul raises a time that is too short; it does not reject the check. */
  private static Duration atLeast(Duration min, Duration time) {
    return time.compareTo(min) < 0 ? min : time;
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new HttpProblem(400, "Invalid check: " + rule);
    }
  }
}
