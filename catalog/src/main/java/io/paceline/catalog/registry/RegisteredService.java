package io.paceline.catalog.registry;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A local service, as held by the registry and stored in the data directory. The node itself is
 * represented as a service under {@link #NODE}: it has checks but is not published.
 */
public final class RegisteredService {

  /** Stands for the node where the id of a service is expected. */
  public static final String NODE = "";

  /** The limit of local checks per service; their results must fit in its record. */
  public static final int CHECKS_MAX = 24;

  /** The limit of local node checks; each is copied into every service. */
  public static final int NODE_CHECKS_MAX = 24;

  private static final String MAINTENANCE = "maintenance";
  private static final int DEFINITION_CHARS_MAX = 8_192;
  private static final Set<String> TYPES =
      Set.of("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias", "callback");

  private final String key;
  private final ServiceInstance instance;
  private final List<HealthCheck> checks;
  private final boolean restored;

  RegisteredService(
      String key, ServiceInstance instance, List<HealthCheck> checks, boolean restored) {
    this.key = requireNonNull(key, "key");
    this.instance = requireNonNull(instance, "instance");
    this.checks = List.copyOf(checks);
    this.restored = restored;
  }

  /** A stored service, for {@link LocalRegistry#restore}. */
  public static RegisteredService of(
      String key, ServiceInstance instance, List<HealthCheck> checks) {
    return new RegisteredService(key, instance, checks, true);
  }

  /** The service's id, or {@link #NODE}. */
  public String key() {
    return key;
  }

  /** The instance with the last result of each check, except for node checks. */
  public ServiceInstance instance() {
    return instance;
  }

  /** The checks that run locally. */
  public List<HealthCheck> checks() {
    return checks;
  }

  /** Whether it was loaded from the data directory and not registered again since. */
  boolean restored() {
    return restored;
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
   * A copy with this description and these checks. A check that replaces another inherits its
   * result.
   *
   * @throws IllegalArgumentException if there are too many checks, duplicate ids, or an oversized
   *     check
   */
  RegisteredService with(ServiceInstance described, List<HealthCheck> wanted) {
    requireValid(key, wanted);
    Set<String> running = new HashSet<>();
    checks.forEach(check -> running.add(check.id()));
    wanted.forEach(check -> running.add(check.id()));
    List<CheckReport> results = new ArrayList<>();
    for (CheckReport given : described.checks()) {
      boolean ofNode = given.isNodeCheck() && described.externalNode().isEmpty();
      if (!ofNode && !running.contains(given.id())) {
        results.add(given); // of a check that runs elsewhere
      }
    }
    wanted.forEach(check -> results.add(result(check)));
    return new RegisteredService(
        key, described.toBuilder().checks(results).build(), wanted, restored);
  }

  /** Verifies the number, the ids and the sizes of the checks. */
  static void requireValid(String key, List<HealthCheck> wanted) {
    boolean ofNode = key.equals(NODE);
    int max = ofNode ? NODE_CHECKS_MAX : CHECKS_MAX;
    if (wanted.size() > max) {
      throw new IllegalArgumentException(
          "%s has %d checks, at most %d are allowed"
              .formatted(ofNode ? "the node" : "a service", wanted.size(), max));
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

  /** The result of a local check, or of its replacement. */
  CheckReport result(HealthCheck check) {
    boolean runs = checks.stream().anyMatch(known -> known.id().equals(check.id()));
    return CheckState.first(check, runs ? instance.check(check.id()) : Optional.empty());
  }

  /** A copy with the latest results of its checks. */
  RegisteredService withResultsOf(RegisteredService latest) {
    ServiceInstance current = instance;
    for (HealthCheck check : checks) {
      if (latest.checks.stream().anyMatch(known -> known.id().equals(check.id()))) {
        current = current.toBuilder().putCheck(latest.result(check)).build();
      }
    }
    return new RegisteredService(key, current, checks, restored);
  }

  RegisteredService withResult(CheckReport result) {
    return new RegisteredService(
        key, instance.toBuilder().putCheck(result).build(), checks, restored);
  }

  // Maintenance.

  /** A copy in maintenance mode, represented by a critical check as in Consul. */
  RegisteredService inMaintenance(String reason) {
    String what = isNode() ? "Node" : "Service";
    String noReason =
        "Maintenance mode is enabled for this %s, but no reason was provided. This is a default message."
            .formatted(what.toLowerCase(Locale.ROOT));
    return withResult(
        CheckReport.builder(
                isNode() ? "_node_maintenance" : "_service_maintenance:" + key,
                HealthStatus.CRITICAL)
            .name(what + " Maintenance Mode")
            .type(MAINTENANCE)
            .notes(reason.isEmpty() ? noReason : reason)
            .build());
  }

  RegisteredService withoutMaintenance() {
    List<CheckReport> kept =
        instance.checks().stream().filter(check -> !check.isMaintenance()).toList();
    return new RegisteredService(key, instance.toBuilder().checks(kept).build(), checks, restored);
  }

  // After a restart.

  /**
   * A result that no check renews must not show a healthy service indefinitely; results of checks
   * that run elsewhere stay.
   */
  RegisteredService afterRestart() {
    RegisteredService now = new RegisteredService(key, instance, checks, true);
    if (instance.externalNode().isPresent()) {
      return now;
    }
    for (CheckReport check : instance.checks()) {
      if (TYPES.contains(check.type())
          && checks.stream().noneMatch(c -> c.id().equals(check.id()))) {
        now = now.withResult(notChecked(check));
      }
    }
    return now;
  }

  private static CheckReport notChecked(CheckReport check) {
    return check.toBuilder()
        .status(HealthStatus.CRITICAL)
        .output("not checked since the restart")
        .build();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RegisteredService that
        && key.equals(that.key)
        && instance.equals(that.instance)
        && checks.equals(that.checks)
        && restored == that.restored;
  }

  @Override
  public int hashCode() {
    return Objects.hash(key, instance, checks, restored);
  }

  @Override
  public String toString() {
    return "RegisteredService[key=%s, instance=%s, checks=%s, restored=%s]"
        .formatted(key, instance, checks, restored);
  }
}
