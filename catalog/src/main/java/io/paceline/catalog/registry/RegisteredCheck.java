package io.paceline.catalog.registry;

import com.google.auto.value.AutoValue;

/** A check that runs here. */
@AutoValue
public abstract class RegisteredCheck {

  RegisteredCheck() {}

  /** A check of this service. */
  public static RegisteredCheck of(String serviceId, HealthCheck check) {
    return new AutoValue_RegisteredCheck(serviceId, check);
  }

  /**
   * The service that it belongs to; {@link RegisteredService#NODE} for a check of the node as a
   * whole, which counts for each of its services.
   */
  public abstract String serviceId();

  /** Its definition. */
  public abstract HealthCheck check();

  /** Its id within the service. */
  public String id() {
    return check().id();
  }

  /** Whether it belongs to the node instead of a service. */
  public boolean isOfNode() {
    return serviceId().equals(RegisteredService.NODE);
  }
}
