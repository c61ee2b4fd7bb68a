package io.paceline.spring;

import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application after its web server has started, and deregisters it before the web
 * server stops taking requests. In between, {@link TrafficGate} decides whether the application
 * receives traffic.
 *
 * <p>This class does not extend {@code AbstractAutoServiceRegistration}, whose constructors and
 * event type differ between Spring Boot 3 and 4.
 */
final class PacelineAutoServiceRegistration implements AutoServiceRegistration, SmartLifecycle {
  private final PacelineServiceRegistry registry;
  private final ApplicationContext context;
  private final PacelineRegistration registration;
  private final PacelineProperties properties;

  private volatile boolean registered;

  PacelineAutoServiceRegistration(
      PacelineServiceRegistry registry,
      ApplicationContext context,
      PacelineRegistration registration,
      PacelineProperties properties) {
    this.registry = registry;
    this.context = context;
    this.registration = registration;
    this.properties = properties;
  }

  @Override
  public void start() {
    try {
      if (registration.getPort() == 0) {
        // An application without a web server is only a client, so there is nothing to register.
        return;
      }
      context.publishEvent(new InstancePreRegisteredEvent(this, registration));
      registry.register(registration);
      registered = true;
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          "could not register the application",
          e,
          "Correct spring.application.name or the paceline.registration.* properties.");
    }
    context.publishEvent(new InstanceRegisteredEvent<>(this, properties.registration()));
  }

  @Override
  public void stop() {
    if (registered) {
      registered = false;
      registry.deregister(registration);
    }
  }

  @Override
  public boolean isRunning() {
    return registered;
  }

  /**
   * Returns a phase that makes this bean start just before {@link TrafficGate} opens and stop just
   * after the gate finishes draining.
   */
  @Override
  public int getPhase() {
    return DEFAULT_PHASE - 1;
  }
}
