package io.paceline.catalog.registry.local;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.registry.HealthCheck;

/** A health check that runs in this process. */
@AutoValue
public abstract class RegisteredCheck {

  RegisteredCheck() {}

  /** Creates a check that belongs to the given service. */
  public static RegisteredCheck of(String serviceId, HealthCheck check) {
    return new AutoValue_RegisteredCheck(serviceId, check);
  }

  /**
   * Returns the ID of the service that the check belongs to. It is {@link RegisteredService#NODE}
   * for a check of the whole node, which counts for each of its services.
   */
  public abstract String serviceId();

  /** Returns the check's definition. */
  public abstract HealthCheck check();

  /** Returns the check's ID within its service. */
  public String id() {
    return check().id();
  }

  /** Returns whether the check belongs to the node instead of a service. */
  public boolean isOfNode() {
    return serviceId().equals(RegisteredService.NODE);
  }
}
