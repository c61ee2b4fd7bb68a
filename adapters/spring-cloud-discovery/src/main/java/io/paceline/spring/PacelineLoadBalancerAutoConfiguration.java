package io.paceline.spring;

import feign.Client;
import io.micrometer.core.instrument.MeterRegistry;
import io.paceline.catalog.selection.ChooserMeters;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Lets Spring Cloud LoadBalancer choose from the node's catalog, and lets its HTTP clients report
 * their calls (ADR 101). It replaces only Spring's defaults, never a bean of the application.
 */
@AutoConfiguration(
    after = PacelineDiscoveryAutoConfiguration.class,
    afterName = "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration",
    beforeName = {
      "org.springframework.cloud.client.loadbalancer.LoadBalancerAutoConfiguration",
      "org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration"
    })
@ConditionalOnClass(LoadBalancerClientFactory.class)
@ConditionalOnBean({DiscoveryRules.class, LoadBalancerClientFactory.class})
@LoadBalancerClients(defaultConfiguration = ServiceContextConfiguration.class)
public class PacelineLoadBalancerAutoConfiguration {
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static class ForMicrometer {
    /** Looks for the registry late, so that the order of the configurations does not matter. */
    @Bean
    ChooserCustomizer pacelineChooserMeters(ObjectProvider<MeterRegistry> registries) {
      return (service, builder) ->
          registries.ifUnique(registry -> builder.listener(new ChooserMeters(registry)));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.web.client.RestClient")
  static class ForRestClient {
    @Bean
    @ConditionalOnMissingBean
    @Lazy // an application without a blocking client has no LoadBalancerClient
    LoadBalancerRequestFactory pacelineLoadBalancerRequestFactory(
        LoadBalancerClient balancer, ObjectProvider<LoadBalancerRequestTransformer> transformers) {
      return new RestAttempts(balancer, transformers.orderedStream().toList());
    }
  }

  /** With the property, the application asks for Spring's retrying filter instead. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
  @ConditionalOnProperty(
      value = "spring.cloud.loadbalancer.retry.enabled",
      havingValue = "false",
      matchIfMissing = true)
  static class ForWebClient {
    @Bean
    @ConditionalOnMissingBean
    ReactorLoadBalancerExchangeFilterFunction pacelineLoadBalancerFilter(
        LoadBalancerClientFactory balancers,
        ObjectProvider<LoadBalancerClientRequestTransformer> transformers) {
      return new WebClientAttempts(balancers, transformers.orderedStream().toList());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.cloud.openfeign.FeignClient")
  static class ForFeign {
    /** A post-processor, because Spring has a default client for each transport. */
    @Bean
    static BeanPostProcessor pacelineFeignClientReplacer(ConfigurableListableBeanFactory beans) {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
          return bean instanceof Client client && SpringDefaults.include(beans, name)
              ? FeignAttempts.insertInto(client, beans)
              : bean;
        }
      };
    }
  }
}
