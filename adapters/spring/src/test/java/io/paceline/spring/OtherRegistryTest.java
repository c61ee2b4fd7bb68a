package io.paceline.spring;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Tests which instances get the calls during and after a migration from another registry. */
@Timeout(180)
class OtherRegistryTest {
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Caller {}

  /** Lists one instance, as Consul's client does after it has applied the tags. */
  static final class OldRegistry implements DiscoveryClient {
    @Override
    public String description() {
      return "old";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
      return service.equals("orders")
          ? List.of(new DefaultServiceInstance("old", service, "127.0.0.1", 70, false))
          : List.of();
    }

    @Override
    public List<String> getServices() {
      return List.of("orders");
    }
  }

  @Test
  @EffectOf({"paceline.discovery.aliases", "paceline.discovery.domains"})
  void a_late_order_keeps_the_load_balancer_if_no_other_registry_is_left() {
    try (var context =
        start(
            Caller.class,
            "paceline.discovery.order=1",
            "paceline.discovery.domains=svc.example.com",
            "paceline.discovery.aliases.shop.example.org=orders")) {
      register(context, "orders", 80);

      assertThat(context.getBean(LoadBalancerClientFactory.class).getInstance("orders"))
          .isInstanceOf(CatalogLoadBalancer.class);
      for (String host : List.of("orders", "orders.svc.example.com", "shop.example.org")) {
        assertThat(called(context, host)).as(host).containsExactly(80);
      }
    }
  }

  @Test
  @EffectOf("paceline.discovery.order")
  void a_registry_with_a_lower_order_comes_first() {
    try (var context =
        start(
            OldRegistry.class,
            "paceline.discovery.order=1",
            "spring.cloud.discovery.reactive.enabled=false")) {
      register(context, "orders", 80);

      assertThat(called(context, "orders")).containsExactly(70);
    }
  }

  @Test
  @EffectOf({
    "spring.cloud.consul.discovery.default-query-tag",
    "spring.cloud.consul.discovery.server-list-query-tags"
  })
  void consuls_tags_select_the_instances_of_the_catalog_and_keep_those_of_its_own_client() {
    try (var context =
        start(
            OldRegistry.class,
            "spring.cloud.consul.discovery.default-query-tag=prod",
            "spring.cloud.consul.discovery.server-list-query-tags.Stock=v2, blue",
            "spring.cloud.consul.discovery.server-list-query-tags.mail=")) {
      register(context, "orders", 80, "prod");
      register(context, "orders", 81, "staging");
      register(context, "stock", 82, "blue", "v2");
      register(context, "stock", 83, "blue", "prod");
      register(context, "mail", 84);
      register(context, "billing", 85, "staging");

      await().untilAsserted(() -> assertThat(called(context, "orders")).containsOnly(70, 80));
      assertThat(called(context, "stock")).containsOnly(82);
      assertThat(called(context, "mail")).containsOnly(84);
      assertThat(called(context, "billing")).isEmpty();
      assertThat(context.getBean(DiscoveryClient.class).getInstances("orders"))
          .extracting(ServiceInstance::getPort)
          .containsOnly(70, 80);
    }
  }

  private static Set<Integer> called(ConfigurableApplicationContext context, String host) {
    LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
    return Stream.generate(() -> balancer.choose(host))
        .limit(100)
        .filter(Objects::nonNull)
        .map(ServiceInstance::getPort)
        .collect(toSet());
  }

  private static void register(
      ConfigurableApplicationContext context, String service, int port, String... tags) {
    var instance = io.paceline.catalog.ServiceInstance.builder(service).id(service + port);
    context.getBean(Paceline.class).register(instance.port(port).tags(List.of(tags)).build());
  }

  private static ConfigurableApplicationContext start(Class<?> source, String... properties) {
    return new SpringApplicationBuilder(Caller.class, source)
        .properties(
            "spring.main.web-application-type=none",
            "spring.main.banner-mode=off",
            "paceline.bind=127.0.0.1:0")
        .properties(properties)
        .run();
  }
}
