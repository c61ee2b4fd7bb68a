package io.paceline.catalog;

import java.util.Locale;

/** The health of a check, an instance or a node, as in Consul; declared from best to worst. */
public enum HealthStatus {
  /** Healthy. */
  PASSING,
  /** Degraded but usable. An instance in this state uses its warning weight. */
  WARNING,
  /** Unhealthy. An instance in this state should receive no traffic. */
  CRITICAL;

  /** Returns the worse of this status and the given one. */
  public HealthStatus worse(HealthStatus other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /** Returns Consul's name for this status, such as {@code passing}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses a Consul status name, ignoring case.
   *
   * @throws IllegalArgumentException if the text is not one of the three statuses
   */
  public static HealthStatus parse(String text) {
    for (HealthStatus status : values()) {
      if (status.name().equalsIgnoreCase(text)) {
        return status;
      }
    }
    throw new IllegalArgumentException(
        "health status must be passing, warning or critical, not \"" + text + "\"");
  }
}
