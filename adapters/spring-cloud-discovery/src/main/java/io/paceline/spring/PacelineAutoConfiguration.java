package io.paceline.spring;

import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** Creates the application's node, and ties its instances to the application's readiness. */
@AutoConfiguration
@ConditionalOnDiscoveryEnabled
@ConditionalOnProperty(value = "paceline.enabled", matchIfMissing = true)
@EnableConfigurationProperties(PacelineProperties.class)
public class PacelineAutoConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(PacelineAutoConfiguration.class);

  @Bean
  PacelineLifecycle pacelineLifecycle(
      ApplicationContext context,
      PacelineProperties properties,
      ObjectProvider<PacelineCustomizer> customizers,
      @Value("${spring.application.name:application}") String application) {
    PacelineProperties used = properties;
    List<PacelineCustomizer> changes = customizers.orderedStream().toList();
    if (TestIsolation.appliesTo(context.getEnvironment())) {
      TestIsolation test = new TestIsolation(context.getEnvironment());
      used = test.properties();
      if (!test.choosesItsCluster()) {
        LOG.info("this test joins no cluster; set paceline.seeds in its properties to join one");
        changes = List.of();
      }
    }
    return new PacelineLifecycle(context, new NodeFactory(used, application, changes)::prepare);
  }

  @Bean
  TrafficGate pacelineTrafficGate(
      PacelineLifecycle lifecycle,
      Optional<ApplicationAvailability> availability,
      Optional<ApplicationHealth> health,
      PacelineProperties properties) {
    return new TrafficGate(lifecycle, availability, health, properties);
  }
}
