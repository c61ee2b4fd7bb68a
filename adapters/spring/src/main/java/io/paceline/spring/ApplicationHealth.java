package io.paceline.spring;

import io.paceline.catalog.registry.CheckResult;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The status of a health group, without the types of either generation of Actuator. */
@FunctionalInterface
interface ApplicationHealth {
  /** The statuses that the endpoint answers with 503 by default. */
  Set<String> FAILING = Set.of("DOWN", "OUT_OF_SERVICE");

  /**
   * Runs the group's health indicators, which may block.
   *
   * @return the status code; null if there is no such group
   */
  @Nullable String status(String group);

  /** The output has only the status, because every member can read it. */
  default CheckResult check(String group) {
    String status = status(group);
    if (status == null) {
      return CheckResult.critical("there is no health group \"" + group + "\"");
    }
    return FAILING.contains(status) ? CheckResult.critical(status) : CheckResult.passing(status);
  }
}
