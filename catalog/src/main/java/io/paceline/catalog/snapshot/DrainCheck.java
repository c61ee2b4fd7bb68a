package io.paceline.catalog.snapshot;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import java.util.List;

/**
 * A drain as Consul's clients see it. They know only checks, so a draining instance has a critical
 * one in Consul's catalog and in the responses of Consul's API.
 */
public final class DrainCheck {
  /** Precedes the instance's id, like the prefix of Consul's maintenance check. */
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
    // An ID that is not unique on its node has the instance's ID as a prefix.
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
