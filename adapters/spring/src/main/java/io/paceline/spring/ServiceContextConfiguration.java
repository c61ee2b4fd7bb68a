package io.paceline.spring;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Configures the child context that Spring Cloud LoadBalancer creates for each called service. It
 * is public only because Spring's ahead-of-time processing generates code that names it.
 */
public final class ServiceContextConfiguration {
  private static final Logger log = LoggerFactory.getLogger(ServiceContextConfiguration.class);

  /** Spring's default supplier bean. It is absent if the application configures another one. */
  private static final String DEFAULT_SUPPLIER = "discoveryClientServiceInstanceListSupplier";

  /**
   * Replaces the default load balancer. A conditional bean would be unreliable, because Spring
   * loads this configuration and the application's defaults in an undefined order.
   */
  @Bean
  static BeanPostProcessor pacelineLoadBalancerReplacer(ConfigurableApplicationContext context) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof ReactorServiceInstanceLoadBalancer balancer
                && SpringDefaults.include(context.getBeanFactory(), name)
                && SpringDefaults.include(context.getBeanFactory(), DEFAULT_SUPPLIER)
            ? replace(balancer, context)
            : bean;
      }
    };
  }

  private static ReactorServiceInstanceLoadBalancer replace(
      ReactorServiceInstanceLoadBalancer balancer, ConfigurableApplicationContext context) {
    DiscoveryRules rules = context.getBean(DiscoveryRules.class);
    boolean anotherComesFirst =
        BeanFactoryUtils.beansOfTypeIncludingAncestors(context, DiscoveryClient.class)
            .values()
            .stream()
            .filter(OtherRegistries::isOtherRegistry)
            .anyMatch(client -> client.getOrder() < rules.order());
    CalledService service = new CalledService(context);
    if (anotherComesFirst) {
      log.info(
          "Spring's load balancer calls {}, without Paceline's retries and host names, because"
              + " another registry comes before paceline.discovery.order",
          service.name());
      return balancer;
    }
    List<ChooserCustomizer> customizers =
        context.getBeanProvider(ChooserCustomizer.class).orderedStream().toList();
    return new CatalogLoadBalancer(
        service, context.getBean(PacelineLifecycle.class), rules, customizers, balancer);
  }

  /**
   * Overrides the parent context's 35-second instance cache with a no-op cache, so that custom load
   * balancers also see changes immediately.
   */
  @Bean
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  @Conditional(CacheIsNotConfigured.class)
  LoadBalancerCacheManager pacelineLoadBalancerCache() {
    return new NoCache();
  }

  private static final class NoCache extends NoOpCacheManager implements LoadBalancerCacheManager {}

  static final class CacheIsNotConfigured implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !hasCacheProperties(context.getEnvironment())
          && !(requireNonNull(context.getBeanFactory()).getParentBeanFactory()
                  instanceof ConfigurableListableBeanFactory parent
              && hasOwnCacheManager(parent));
    }

    private static boolean hasOwnCacheManager(ConfigurableListableBeanFactory beans) {
      return Stream.of(beans.getBeanNamesForType(LoadBalancerCacheManager.class, true, false))
          .anyMatch(name -> !SpringDefaults.include(beans, name));
    }
  }

  static boolean hasCacheProperties(Environment environment) {
    Bindable<Map<String, String>> any = Bindable.mapOf(String.class, String.class);
    return Binder.get(environment).bind("spring.cloud.loadbalancer.cache", any).isBound();
  }
}
