package io.paceline.service.checks;

import io.paceline.service.Check;
import io.paceline.service.HealthStatus;
import io.paceline.service.ServiceInstance;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A service of this process as its registry holds it and a data directory keeps it. The node itself
 * is held as one, under {@link #NODE}: it has checks, and is not published.
 *
 * @param key the service's id
 * @param instance with the last result of each check, those of the node not among them
 * @param checks those that run here
 * @param restored kept by a data directory, and not registered since the start
 */
public record RegisteredService(
    String key, ServiceInstance instance, List<HealthCheck> checks, boolean restored) {
  /** Stands for the node where the id of a service is expected. */
  public static final String NODE = "";

  /** Checks of a service that may run here; its record must have room for their results. */
  public static final int CHECKS_MAX = 24;

  /** Checks of the node that may run here: each is written into every service. */
  public static final int NODE_CHECKS_MAX = 24;

  private static final String MAINTENANCE = "maintenance";
  private static final int DEFINITION_CHARS_MAX = 8_192;
  private static final Set<String> TYPES =
      Set.of("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias", "callback");

  public RegisteredService {
    checks = List.copyOf(checks);
  }

  /** A node without checks. */
  static RegisteredService node() {
    return new RegisteredService(NODE, ServiceInstance.builder("node").build(), List.of(), false);
  }

  boolean isNode() {
    return key.isEmpty();
  }

  // Checks that run here.

  /**
   * The service as described here with these checks. One that takes the place of an earlier one
   * goes on from its result.
   *
   * @throws IllegalArgumentException if there are too many, two of one id, or one is too large
   */
  RegisteredService with(ServiceInstance described, List<HealthCheck> wanted) {
    requireSensible(wanted);
    Set<String> running = new HashSet<>();
    checks.forEach(check -> running.add(check.id()));
    wanted.forEach(check -> running.add(check.id()));
    List<Check> results = new ArrayList<>();
    for (Check given : described.checks()) {
      boolean ofNode = given.isOfNode() && described.externalNode().isEmpty();
      if (!ofNode && !running.contains(given.id())) {
        results.add(given); // of a check that runs elsewhere
      }
    }
    wanted.forEach(check -> results.add(result(check)));
    return new RegisteredService(
        key, described.toBuilder().checks(results).build(), wanted, restored);
  }

  private void requireSensible(List<HealthCheck> wanted) {
    int max = isNode() ? NODE_CHECKS_MAX : CHECKS_MAX;
    if (wanted.size() > max) {
      throw new IllegalArgumentException(
          "%s has %d checks, at most %d are allowed"
              .formatted(isNode() ? "the node" : "a service", wanted.size(), max));
    }
    Set<String> ids = new HashSet<>();
    for (HealthCheck check : wanted) {
      if (!ids.add(check.id())) {
        throw new IllegalArgumentException(
            "two checks of a service have the id \"" + check.id() + "\"");
      }
      int chars = chars(check.definition().orElse(Map.of()));
      if (chars > DEFINITION_CHARS_MAX) {
        throw new IllegalArgumentException(
            "the definition of check \"%s\" has %d characters, at most %d are allowed"
                .formatted(check.id(), chars, DEFINITION_CHARS_MAX));
      }
    }
  }

  private static int chars(Map<String, String> definition) {
    return definition.entrySet().stream()
        .mapToInt(entry -> entry.getKey().length() + entry.getValue().length())
        .sum();
  }

  /** The result of a check that runs here, or is to take the place of one that does. */
  Check result(HealthCheck check) {
    boolean runs = checks.stream().anyMatch(known -> known.id().equals(check.id()));
    return CheckState.first(check, runs ? instance.check(check.id()) : Optional.empty());
  }

  /** The same with the results that its checks have had in the meantime. */
  RegisteredService withResultsOf(RegisteredService latest) {
    ServiceInstance current = instance;
    for (HealthCheck check : checks) {
      if (latest.checks.stream().anyMatch(known -> known.id().equals(check.id()))) {
        current = current.with(latest.result(check));
      }
    }
    return new RegisteredService(key, current, checks, restored);
  }

  RegisteredService withResult(Check result) {
    return new RegisteredService(key, instance.with(result), checks, restored);
  }

  // Maintenance.

  /** The same under maintenance, as Consul shows it: by a critical check. */
  RegisteredService inMaintenance(String reason) {
    String what = isNode() ? "Node" : "Service";
    String noReason =
        "Maintenance mode is enabled for this %s, but no reason was provided. This is a default message."
            .formatted(what.toLowerCase(Locale.ROOT));
    return withResult(
        new Check(
            isNode() ? "_node_maintenance" : "_service_maintenance:" + key,
            what + " Maintenance Mode",
            HealthStatus.CRITICAL,
            MAINTENANCE,
            reason.isEmpty() ? noReason : reason,
            ""));
  }

  RegisteredService withoutMaintenance() {
    return keeping(check -> !check.isMaintenance());
  }

  private RegisteredService keeping(Predicate<Check> wanted) {
    List<Check> kept = instance.checks().stream().filter(wanted).toList();
    return new RegisteredService(key, instance.toBuilder().checks(kept).build(), checks, restored);
  }

  // After a restart.

  /** What a data directory kept, as it is true now. */
  static Map<String, RegisteredService> afterRestart(Map<String, RegisteredService> stored) {
    Map<String, RegisteredService> now = new LinkedHashMap<>();
    stored.forEach((id, service) -> now.put(id, service.afterRestart()));
    if (!stored.containsKey(NODE)) { // the first versions kept its maintenance in each service
      stored.values().stream()
          .filter(service -> service.instance.externalNode().isEmpty())
          .flatMap(service -> service.instance.checks().stream())
          .filter(check -> check.isOfNode() && check.isMaintenance())
          .findFirst()
          .ifPresent(check -> now.put(NODE, node().withResult(check.plain())));
    }
    return now;
  }

  /**
   * A result that no check renews must not show a healthy service indefinitely; results of checks
   * that run elsewhere stay.
   */
  private RegisteredService afterRestart() {
    RegisteredService now = new RegisteredService(key, instance, checks, true);
    if (instance.externalNode().isPresent()) {
      return now;
    }
    for (Check check : instance.checks()) {
      if (TYPES.contains(check.type())
          && checks.stream().noneMatch(c -> c.id().equals(check.id()))) {
        now = now.withResult(notChecked(check));
      }
    }
    return now.keeping(check -> !check.isOfNode());
  }

  private static Check notChecked(Check check) {
    return new Check(
        check.id(),
        check.name(),
        HealthStatus.CRITICAL,
        check.type(),
        check.notes(),
        "not checked since the restart");
  }
}
