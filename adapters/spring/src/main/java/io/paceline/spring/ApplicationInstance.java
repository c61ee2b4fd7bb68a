package io.paceline.spring;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Weights;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.core.env.Environment;

/**
 * Builds the application's service instance from its properties. The instance is rebuilt on every
 * use, because the web server's port is assigned after the beans are created and changes on each
 * restart.
 */
final class ApplicationInstance {
  private final PacelineProperties properties;
  private final Environment environment;

  /**
   * The instance's metadata. Beans may add entries before the application is registered, as with
   * Eureka and Consul.
   */
  private final Map<String, String> metadata;

  ApplicationInstance(PacelineProperties properties, Environment environment) {
    this.properties = properties;
    this.environment = environment;
    this.metadata = new LinkedHashMap<>(properties.registration().metadata());
    if (properties.registration().secure()) {
      metadata.put(PacelineServiceInstance.SECURE, "true");
    }
    ProcessMark.of(environment).ifPresent(mark -> metadata.put(ProcessMark.KEY, mark));
  }

  PacelineRegistration asRegistration(PacelineLifecycle lifecycle) {
    String address = properties.registration().address();
    return new PacelineRegistration(
        this::build, () -> address.isEmpty() ? lifecycle.paceline().address() : address, metadata);
  }

  /**
   * Returns the application's port, or 0 if no port is configured and no web server has started.
   */
  private int port() {
    int configured = properties.registration().port();
    return configured != 0
        ? configured
        : Math.max(0, environment.getProperty("local.server.port", Integer.class, 0));
  }

  private ServiceInstance build() {
    PacelineProperties.Registration what = properties.registration();
    String service =
        what.service().isEmpty()
            ? environment.getProperty("spring.application.name", "application")
            : what.service();
    return ServiceInstance.builder(service)
        .id(what.id().isEmpty() ? service : what.id())
        .address(what.address())
        .port(port())
        .tags(what.tags())
        .meta(metadata)
        .weights(Weights.of(what.weight(), what.weight()))
        .zone(properties.zone())
        .warmUp(what.warmUp())
        .build();
  }
}
