package io.paceline.spring;

import feign.Client;
import io.micrometer.core.instrument.MeterRegistry;
import io.paceline.catalog.balancer.ChooserMeters;
import io.paceline.catalog.balancer.ServiceHosts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.gateway.config.GatewayLoadBalancerProperties;
import org.springframework.cloud.gateway.config.HttpClientProperties;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.NettyRoutingFilter;
import org.springframework.cloud.gateway.filter.headers.HttpHeadersFilter;
import org.springframework.cloud.gateway.server.mvc.handler.RestClientProxyExchange;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import reactor.netty.http.client.HttpClient;

/**
 * Configures Spring Cloud LoadBalancer to choose instances from the node's catalog, and its HTTP
 * clients to report call outcomes (decision 4). Only Spring's default beans are replaced, never the
 * application's own.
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
  private static final String CACHE_WARNING = "caffeineWarnLogger";

  /** Parses the hosts eagerly, so that an invalid property fails at startup. */
  @Bean(name = CalledService.HOSTS_BEAN, autowireCandidate = false)
  ServiceHosts pacelineServiceHosts(PacelineProperties properties) {
    try {
      ServiceHosts hosts = ServiceHosts.DEFAULT;
      for (String domain : properties.discovery().domains()) {
        hosts = hosts.withDomain(domain);
      }
      for (Map.Entry<String, String> alias : properties.discovery().aliases().entrySet()) {
        hosts = hosts.withAlias(alias.getKey(), alias.getValue());
      }
      return hosts;
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          "could not read the service host mappings",
          e,
          "Correct paceline.discovery.domains or paceline.discovery.aliases.");
    }
  }

  /** Removes Spring's advice to add Caffeine, unless the application uses the instance cache. */
  @Bean
  static BeanFactoryPostProcessor pacelineCacheWarningRemover(Environment environment) {
    return beans -> {
      if (beans instanceof BeanDefinitionRegistry registry
          && registry.containsBeanDefinition(CACHE_WARNING)
          && !ServiceContextConfiguration.hasCacheProperties(environment)) {
        registry.removeBeanDefinition(CACHE_WARNING);
      }
    };
  }

  @Bean
  ServiceHttpClients pacelineServiceHttpClients(
      PacelineLifecycle lifecycle,
      DiscoveryRules rules,
      ObjectProvider<ChooserCustomizer> customizers,
      BeanFactory beans) {
    return new ServiceHttpClients(
        service ->
            ServiceHttpClients.chooser(
                lifecycle, service, rules, customizers.orderedStream().toList()),
        beans.getBean(CalledService.HOSTS_BEAN, ServiceHosts.class));
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
  static class ForMicrometer {
    /** Looks up the meter registry lazily, so that configuration order does not matter. */
    @Bean
    ChooserCustomizer pacelineChooserMeters(ObjectProvider<MeterRegistry> registries) {
      return (_, builder) ->
          registries.ifUnique(registry -> builder.listener(new ChooserMeters(registry)));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.http.client.ClientHttpRequestExecution")
  static class ForRestClient {
    @Bean
    @ConditionalOnMissingBean
    @Lazy // an application without a blocking client has no LoadBalancerClient
    LoadBalancerRequestFactory pacelineLoadBalancerRequestFactory(
        LoadBalancerClient balancer, ObjectProvider<LoadBalancerRequestTransformer> transformers) {
      return new RestAttempts(balancer, transformers.orderedStream().toList());
    }
  }

  /** Configures WebClient under the same conditions as Spring's two load-balancing filters. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
  static class ForWebClient {
    private static final String RETRY = "spring.cloud.loadbalancer.retry.enabled";

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty(value = RETRY, havingValue = "false", matchIfMissing = true)
    ReactorLoadBalancerExchangeFilterFunction pacelineLoadBalancerFilter(
        LoadBalancerClientFactory balancers,
        ObjectProvider<LoadBalancerClientRequestTransformer> transformers) {
      return new WebClientAttempts(transformers.orderedStream().toList()).plainFilter(balancers);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty(value = RETRY, havingValue = "true")
    RetryableLoadBalancerExchangeFilterFunction pacelineRetryingLoadBalancerFilter(
        LoadBalancerRetryPolicy.Factory policies,
        LoadBalancerClientFactory balancers,
        ObjectProvider<LoadBalancerClientRequestTransformer> transformers) {
      return new WebClientAttempts(transformers.orderedStream().toList())
          .retryingFilter(policies, balancers);
    }
  }

  /**
   * Configures the gateway. Its beans are looked up lazily, because the gateway may be disabled.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {
        "org.springframework.cloud.gateway.filter.GlobalFilter",
        "reactor.netty.http.client.HttpClient"
      })
  static class ForGateway {
    /** Replaces Spring's routing filter, which does not back off when another bean is defined. */
    @Bean
    static BeanPostProcessor pacelineRoutingFilterReplacer(
        ConfigurableListableBeanFactory beans,
        ObjectProvider<HttpClient> httpClient,
        ObjectProvider<List<HttpHeadersFilter>> headersFilters) {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
          return bean.getClass() == NettyRoutingFilter.class && SpringDefaults.include(beans, name)
              ? new GatewayAttempts(
                  clientOf(name, beans).orElseGet(httpClient::getObject),
                  headersFilters,
                  beans.getBean(HttpClientProperties.class))
              : bean;
        }
      };
    }

    /**
     * Returns the HTTP client that Spring injected into the named bean. The application may define
     * more than one client.
     */
    private static Optional<HttpClient> clientOf(
        String bean, ConfigurableListableBeanFactory beans) {
      return Stream.of(beans.getDependenciesForBean(bean))
          .filter(name -> beans.containsBean(name) && beans.isTypeMatch(name, HttpClient.class))
          .map(name -> beans.getBean(name, HttpClient.class))
          .findFirst();
    }

    @Bean
    GlobalFilter pacelineNoInstanceFilter(
        ObjectProvider<GatewayLoadBalancerProperties> properties) {
      return new GatewayAttempts.NoInstanceFilter(
          properties.getIfAvailable(GatewayLoadBalancerProperties::new));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange")
  static class ForServletGateway {
    /**
     * Wraps the proxy exchange instead of replacing it, so that the gateway keeps its
     * Spring-configured client.
     */
    @Bean
    static BeanPostProcessor pacelineProxyExchangeReplacer(ConfigurableListableBeanFactory beans) {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
          return bean instanceof RestClientProxyExchange springs
                  && SpringDefaults.include(beans, name)
              ? new ServletGatewayAttempts(springs)
              : bean;
        }
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.cloud.openfeign.FeignClient")
  static class ForFeign {
    /**
     * Adds reporting and retries to the Feign client. Uses a post-processor because Spring defines
     * a different default client for each transport.
     */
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
