package io.paceline.spring;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistrationConfiguration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Configures the service registry and the automatic registration of the application. */
@AutoConfiguration(
    after = PacelineAutoConfiguration.class,
    before = {
      AutoServiceRegistrationAutoConfiguration.class,
      ServiceRegistryAutoConfiguration.class
    })
@Import(AutoServiceRegistrationConfiguration.class)
@ConditionalOnBean(PacelineLifecycle.class)
public class PacelineRegistrationAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  PacelineServiceRegistry pacelineServiceRegistry(PacelineLifecycle lifecycle) {
    return new PacelineServiceRegistry(lifecycle);
  }

  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty(
      value = "spring.cloud.service-registry.auto-registration.enabled",
      matchIfMissing = true)
  PacelineAutoServiceRegistration pacelineAutoServiceRegistration(
      PacelineServiceRegistry registry,
      ApplicationContext context,
      PacelineLifecycle lifecycle,
      PacelineProperties properties,
      @Value("${spring.application.name:application}") String application) {
    return new PacelineAutoServiceRegistration(
        registry, context, lifecycle, properties, application);
  }
}
