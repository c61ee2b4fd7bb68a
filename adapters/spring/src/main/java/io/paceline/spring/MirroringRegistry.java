package io.paceline.spring;

import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Mirrors registration changes to Paceline and another registry. Paceline is updated first, because
 * it does not depend on a server being up.
 */
record MirroringRegistry(
    PacelineServiceRegistry paceline,
    PacelineRegistration application,
    ServiceRegistry<Registration> other)
    implements ServiceRegistry<Registration> {

  @Override
  public void register(Registration registration) {
    paceline.register(application);
    other.register(registration);
  }

  @Override
  public void deregister(Registration registration) {
    paceline.deregister(application);
    other.deregister(registration);
  }

  @Override
  public void setStatus(Registration registration, String status) {
    paceline.setStatus(application, status);
    other.setStatus(registration, status);
  }

  /** Returns the other registry's status, because existing scripts expect that format. */
  @Override
  @SuppressWarnings("TypeParameterUnusedInFormals") // required by Spring's method signature
  public <T> T getStatus(Registration registration) {
    return other.getStatus(registration);
  }

  /** Does nothing, because the application context owns both registries. */
  @Override
  public void close() {}
}
