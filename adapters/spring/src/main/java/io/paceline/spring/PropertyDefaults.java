package io.paceline.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Adds Paceline's defaults as the last property source. This runs after a Config Server has
 * contributed its properties, and before any are bound.
 */
final class PropertyDefaults implements BeanFactoryPostProcessor, Ordered {
  private final ConfigurableEnvironment environment;

  PropertyDefaults(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    StarterProperties starters = new StarterProperties(environment);
    Map<String, Object> defaults = new LinkedHashMap<>(starters.defaults());
    if (!Isolation.appliesTo(environment) && !FixedSwitches.isBuilding()) {
      starters.requireHealthCheckIsReplaced();
      starters.warnAboutIgnoredProperties();
    }
    // Otherwise Spring's health indicator lists the services, and so every application with
    // Actuator would poll Consul for them, or watch its agent's entire catalog.
    defaults.put("spring.cloud.discovery.client.health-indicator.use-services-query", false);
    environment.getPropertySources().addLast(new MapPropertySource("paceline-defaults", defaults));
  }

  /** Runs before {@link ProcessMark} adds properties for the other starters. */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }
}
