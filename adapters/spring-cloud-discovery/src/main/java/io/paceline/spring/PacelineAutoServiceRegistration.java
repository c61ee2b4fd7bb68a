package io.paceline.spring;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Registers the application after its web server has started, and deregisters it before the web
 * server stops taking requests. In between, {@link TrafficGate} decides whether it is offered.
 *
 * <p>It does not extend {@code AbstractAutoServiceRegistration}, whose constructors and event type
 * differ between Spring Boot 3 and 4.
 */
final class PacelineAutoServiceRegistration implements AutoServiceRegistration, SmartLifecycle {
  private final PacelineServiceRegistry registry;
  private final ApplicationContext context;
  private final PacelineLifecycle lifecycle;
  private final PacelineProperties properties;
  private final String application;

  private volatile @Nullable PacelineRegistration registered;

  PacelineAutoServiceRegistration(
      PacelineServiceRegistry registry,
      ApplicationContext context,
      PacelineLifecycle lifecycle,
      PacelineProperties properties,
      String application) {
    this.registry = registry;
    this.context = context;
    this.lifecycle = lifecycle;
    this.properties = properties;
    this.application = application;
  }

  @Override
  public void start() {
    if (port() == 0) {
      return; // an application without a server is a client only
    }
    try {
      PacelineRegistration registration = registration();
      context.publishEvent(new InstancePreRegisteredEvent(this, registration));
      registry.register(registration);
      registered = registration;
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
    PacelineRegistration registration = registered;
    if (registration != null) {
      registered = null;
      registry.deregister(registration);
    }
  }

  @Override
  public boolean isRunning() {
    return registered != null;
  }

  /** Just before the gate opens, and just after it has drained. */
  @Override
  public int getPhase() {
    return DEFAULT_PHASE - 1;
  }

  private int port() {
    int configured = properties.registration().port();
    return configured != 0
        ? configured
        : Math.max(0, context.getEnvironment().getProperty("local.server.port", Integer.class, 0));
  }

  PacelineRegistration registration() {
    PacelineProperties.Registration what = properties.registration();
    String service = what.service().isEmpty() ? application : what.service();
    ServiceInstance instance =
        ServiceInstance.builder(service)
            .id(what.id().isEmpty() ? service : what.id())
            .address(what.address())
            .port(port())
            .tags(what.tags())
            .meta(metadata(what))
            .weights(Weights.of(what.weight(), what.weight()))
            .zone(properties.zone())
            .warmUp(what.warmUp())
            .build();
    String host = what.address().isEmpty() ? lifecycle.paceline().address() : what.address();
    return PacelineRegistration.of(instance, host);
  }

  private static Map<String, String> metadata(PacelineProperties.Registration what) {
    Map<String, String> metadata = new LinkedHashMap<>(what.metadata());
    if (what.secure()) {
      metadata.put(PacelineServiceInstance.SECURE, "true");
    }
    return metadata;
  }
}
