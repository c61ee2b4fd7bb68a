package io.paceline.spring;

import io.paceline.gossip.GossipNode;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** The node's health under {@code /actuator/health}, with the Actuator of Spring Boot 3. */
@AutoConfiguration(after = PacelineAutoConfiguration.class)
@ConditionalOnClass(
    name =
        "org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator")
@ConditionalOnBean(GossipNode.class)
public class PacelineBoot3HealthAutoConfiguration {
  @Bean
  @ConditionalOnEnabledHealthIndicator("paceline")
  @ConditionalOnMissingBean(name = "pacelineHealthIndicator")
  HealthIndicator pacelineHealthIndicator(GossipNode node, PacelineProperties properties) {
    return () -> {
      var health = NodeHealth.of(node, properties, Status.UP, Status.UNKNOWN, Status.DOWN);
      return Health.status(health.status()).withDetails(health.details()).build();
    };
  }
}
