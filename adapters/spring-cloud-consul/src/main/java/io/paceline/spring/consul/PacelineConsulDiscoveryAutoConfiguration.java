package io.paceline.spring.consul;

import io.paceline.spring.DiscoveryRules;
import io.paceline.spring.PacelineLifecycle;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.consul.ConditionalOnConsulEnabled;
import org.springframework.cloud.consul.discovery.ConditionalOnConsulDiscoveryEnabled;
import org.springframework.cloud.consul.discovery.ConsulDiscoveryProperties;
import org.springframework.context.annotation.Bean;

/** Gives Spring Cloud Consul's discovery properties to Paceline's load balancer. */
@AutoConfiguration(
    after = PacelineConsulAutoConfiguration.class,
    beforeName = "io.paceline.spring.PacelineLoadBalancerAutoConfiguration")
@ConditionalOnClass(ConsulDiscoveryProperties.class)
@ConditionalOnConsulEnabled
@ConditionalOnConsulDiscoveryEnabled
@ConditionalOnBean(PacelineLifecycle.class)
public class PacelineConsulDiscoveryAutoConfiguration {
  @Bean
  DiscoveryRules pacelineConsulRules(ConsulDiscoveryProperties properties) {
    return new ConsulRules(properties);
  }
}
