package io.paceline.spring;

import io.paceline.catalog.registry.CheckResult;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The status of Actuator's health endpoint, without the types of either generation of Actuator. */
@FunctionalInterface
interface ApplicationHealth {
  /** The statuses that the endpoint answers with 503 by default. */
  Set<String> FAILING = Set.of("DOWN", "OUT_OF_SERVICE");

  /** The indicators that describe a registry, and not the application. */
  Set<String> REGISTRIES = Set.of("consul", "discoveryComposite", "reactiveDiscoveryClients");

  /**
   * Returns the overall status, or {@code UP} if only registries make it {@code DOWN}. Otherwise an
   * outage of Eureka or Consul would remove every application from Paceline too.
   */
  static <T> String withoutRegistries(
      String overall, @Nullable Map<String, T> indicators, Function<T, String> statusOf) {
    if (indicators == null || !overall.equals("DOWN")) {
      return overall;
    }
    boolean hasOwnFault =
        indicators.entrySet().stream()
            .filter(indicator -> !REGISTRIES.contains(indicator.getKey()))
            .anyMatch(indicator -> FAILING.contains(statusOf.apply(indicator.getValue())));
    return hasOwnFault ? overall : "UP";
  }

  /**
   * Runs the health indicators, which may block.
   *
   * @param path a health group, or nothing for all indicators
   * @return the status code; null if there is no such group
   */
  @Nullable String status(String... path);

  /** The output has only the status, because every member can read it. */
  default CheckResult check(String group) {
    String status = group.isEmpty() ? status() : status(group);
    if (status == null) {
      return CheckResult.critical("there is no health group \"" + group + "\"");
    }
    return FAILING.contains(status) ? CheckResult.critical(status) : CheckResult.passing(status);
  }
}
