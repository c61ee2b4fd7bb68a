package io.paceline.catalog.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import java.util.List;

/**
 * Represents a drain as a critical check in the Consul catalog and HTTP API, because Consul clients
 * have no concept of draining.
 */
public final class DrainCheck {
  /** The check ID is this prefix plus the instance ID, like Consul's maintenance check. */
  public static final String ID_PREFIX = "_service_drain:";

  private DrainCheck() {}

  /**
   * Returns an instance from Consul's catalog without its drain check, so that selection treats it
   * as draining and not as critical.
   */
  public static ServiceInstance removedFrom(ServiceInstance instance) {
    if (instance.drainingUntil().isEmpty()) {
      return instance;
    }
    // Match anywhere, since check IDs that clash on a node are prefixed with the instance ID.
    List<CheckReport> others =
        instance.checks().stream().filter(check -> !check.id().contains(ID_PREFIX)).toList();
    return instance.toBuilder().checks(others).build();
  }

  /** Returns the instance with a drain check added if it is draining. */
  public static ServiceInstance addedTo(ServiceInstance instance) {
    if (instance.drainingUntil().isEmpty()) {
      return instance;
    }
    CheckReport draining =
        CheckReport.builder(ID_PREFIX + instance.id(), HealthStatus.CRITICAL)
            .name("Service Drain")
            .notes("The instance finishes its requests and takes no new ones.")
            .build();
    return instance.toBuilder().putCheck(draining).build();
  }
}
