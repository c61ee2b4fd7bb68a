package io.paceline.catalog.internal.registry;

import io.paceline.catalog.registry.HealthCheck;

/**
 * A health check that runs in this process.
 *
 * @param serviceId the ID of the service being checked, or {@link RegisteredService#NODE} for a
 *     node check. Node checks apply to every service on the node
 */
public record RegisteredCheck(String serviceId, HealthCheck check) {
  /** Returns the check's ID within its service. */
  public String id() {
    return check.id();
  }

  /** Returns whether this is a node check rather than a service check. */
  public boolean isOfNode() {
    return serviceId.equals(RegisteredService.NODE);
  }
}
