package io.paceline.catalog.registry.local;

import io.paceline.catalog.registry.HealthCheck;

/**
 * A health check that runs in this process.
 *
 * @param serviceId the ID of the check's service, or {@link RegisteredService#NODE} for a check of
 *     the whole node, which applies to every service on the node
 */
public record RegisteredCheck(String serviceId, HealthCheck check) {
  /** Returns the check's ID within its service. */
  public String id() {
    return check.id();
  }

  /** Returns whether the check belongs to the node instead of a service. */
  public boolean isOfNode() {
    return serviceId.equals(RegisteredService.NODE);
  }
}
