package io.paceline.spring;

import io.paceline.catalog.registry.CheckResult;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the status of a health group, independently of the Actuator version. */
@FunctionalInterface
interface ApplicationHealth {
  /** The statuses that the health endpoint maps to 503 by default. */
  Set<String> FAILING = Set.of("DOWN", "OUT_OF_SERVICE");

  /**
   * Runs the group's health indicators, which may block.
   *
   * @return the status code; null if there is no such group
   */
  @Nullable String status(String group);

  /** Runs the check. Its output omits health details, because every member can read it. */
  default CheckResult check(String group) {
    String status = status(group);
    if (status == null) {
      return CheckResult.critical("there is no health group \"" + group + "\"");
    }
    return FAILING.contains(status) ? CheckResult.critical(status) : CheckResult.passing(status);
  }
}
