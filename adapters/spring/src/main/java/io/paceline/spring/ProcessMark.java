package io.paceline.spring;

import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;

/**
 * A random ID that a process adds to all its registrations, so that callers can recognize the same
 * instance in two registries. Addresses are not enough: the registries may pick different
 * interfaces, and Eureka lists an address for a minute after its process has stopped.
 */
final class ProcessMark {
  static final String KEY = "paceline-process";

  private static final String IN_EUREKA = "eureka.instance.metadata-map." + KEY;
  private static final String IN_CONSUL = "spring.cloud.consul.discovery.metadata." + KEY;

  private ProcessMark() {}

  /**
   * Adds the ID to the other registries' metadata. It is set through properties because Eureka
   * copies its metadata early in startup and again on each refresh.
   */
  static void addTo(ConfigurableEnvironment environment) {
    String mark = UUID.randomUUID().toString();
    environment
        .getPropertySources()
        .addLast(new MapPropertySource(KEY, Map.of(IN_EUREKA, mark, IN_CONSUL, mark)));
  }

  /** Returns the ID, or empty if the application has no second registry. */
  static Optional<String> of(Environment environment) {
    return Optional.ofNullable(environment.getProperty(IN_EUREKA));
  }
}
