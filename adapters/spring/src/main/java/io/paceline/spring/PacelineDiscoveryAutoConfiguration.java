package io.paceline.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Configures the discovery client and its change events. */
@AutoConfiguration(
    after = PacelineAutoConfiguration.class,
    before = {CommonsClientAutoConfiguration.class, SimpleDiscoveryClientAutoConfiguration.class})
@ConditionalOnBean(PacelineLifecycle.class)
public class PacelineDiscoveryAutoConfiguration {
  @Bean
  DiscoveryRules pacelineDiscoveryRules(PacelineProperties properties, Environment environment) {
    return new DiscoveryRules(properties, QueryTags.read(environment));
  }

  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty(value = "spring.cloud.discovery.blocking.enabled", matchIfMissing = true)
  PacelineDiscoveryClient pacelineDiscoveryClient(
      PacelineLifecycle lifecycle, DiscoveryRules rules) {
    return new PacelineDiscoveryClient(CatalogReader.of(lifecycle, rules), rules.order());
  }

  @Bean
  @ConditionalOnMissingBean
  PacelineHeartbeats pacelineHeartbeats(PacelineLifecycle lifecycle, ApplicationContext context) {
    return new PacelineHeartbeats(lifecycle, context);
  }
}
