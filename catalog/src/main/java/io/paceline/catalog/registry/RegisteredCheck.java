package io.paceline.catalog.registry;

import static java.util.Objects.requireNonNull;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A check that runs here. */
public final class RegisteredCheck {
  private final String serviceId;
  private final HealthCheck check;

  private RegisteredCheck(String serviceId, HealthCheck check) {
    this.serviceId = requireNonNull(serviceId, "serviceId");
    this.check = requireNonNull(check, "check");
  }

  /** A check of this service. */
  public static RegisteredCheck of(String serviceId, HealthCheck check) {
    return new RegisteredCheck(serviceId, check);
  }

  /**
   * The service that it belongs to; {@link RegisteredService#NODE} for a check of the node as a
   * whole, which counts for each of its services.
   */
  public String serviceId() {
    return serviceId;
  }

  /** Its definition. */
  public HealthCheck check() {
    return check;
  }

  /** Its id within the service. */
  public String id() {
    return check.id();
  }

  /** Whether it belongs to the node instead of a service. */
  public boolean isOfNode() {
    return serviceId.equals(RegisteredService.NODE);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RegisteredCheck that
        && serviceId.equals(that.serviceId)
        && check.equals(that.check);
  }

  @Override
  public int hashCode() {
    return Objects.hash(serviceId, check);
  }

  @Override
  public String toString() {
    return "RegisteredCheck[serviceId=%s, check=%s]".formatted(serviceId, check);
  }
}
