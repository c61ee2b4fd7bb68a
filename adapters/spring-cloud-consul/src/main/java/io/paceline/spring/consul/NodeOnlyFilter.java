package io.paceline.spring.consul;

import io.paceline.spring.PacelineAutoConfiguration;
import io.paceline.spring.PacelineDiscoveryAutoConfiguration;
import io.paceline.spring.PacelineRegistrationAutoConfiguration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Limits spring-cloud-discovery to its node, its health indicator and its load balancer. Spring
 * Cloud Consul does the registration and the discovery, and Spring Cloud allows only one automatic
 * registration.
 */
final class NodeOnlyFilter implements AutoConfigurationImportFilter, EnvironmentAware {
  private final Set<String> excluded =
      new HashSet<>(
          Set.of(
              PacelineDiscoveryAutoConfiguration.class.getName(),
              PacelineRegistrationAutoConfiguration.class.getName()));

  /** An application that disables Consul, as tests do, must not join a cluster. */
  @Override
  public void setEnvironment(Environment environment) {
    if (!environment.getProperty("spring.cloud.consul.enabled", Boolean.class, true)) {
      excluded.add(PacelineAutoConfiguration.class.getName());
    }
  }

  @Override
  public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[candidates.length];
    for (int i = 0; i < candidates.length; i++) {
      matches[i] = !excluded.contains(candidates[i]);
    }
    return matches;
  }
}
