package io.paceline.spring.consul;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.gossip.GossipNode;
import io.paceline.spring.PacelineLifecycle;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.consul.ConsulClient;
import org.springframework.cloud.consul.ConsulClient.QueryParams;
import org.springframework.cloud.consul.model.http.ConsulHeaders;
import org.springframework.cloud.consul.model.http.agent.NewService;
import org.springframework.cloud.consul.model.http.event.Event;
import org.springframework.cloud.consul.model.http.health.HealthService;
import org.springframework.cloud.consul.serviceregistry.ConsulRegistration;
import org.springframework.cloud.consul.serviceregistry.ConsulServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.ResourceAccessException;

/** Applications of Spring Cloud Consul, with no process at the address of their Consul agent. */
@Timeout(180)
class EmbeddedConsulTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String DISCOVERY = "spring.cloud.consul.discovery.";

  private static ConfigurableApplicationContext shop;
  private static ConsulClient consul;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class App {}

  @BeforeAll
  static void startShop() {
    shop =
        start(
            "shop",
            DISCOVERY + "query-passing=true",
            DISCOVERY + "heartbeat.enabled=true",
            DISCOVERY + "heartbeat.ttl=5s",
            DISCOVERY + "server-list-query-tags.stock=v2",
            DISCOVERY + "server-list-query-tags.orders=v2");
    consul = shop.getBean(ConsulClient.class);
  }

  @AfterAll
  static void stopShop() {
    shop.close();
  }

  @Test
  void a_peer_is_found_by_its_discovery_properties_and_http_check_until_it_stops() {
    consul.agentServiceRegister(null, service("orders")); // lacks the tag that shop queries
    try (ConfigurableApplicationContext orders =
        start(
            "orders",
            "paceline.seeds=127.0.0.1:"
                + shop.getBean(PacelineLifecycle.class).paceline().node().address().getPort(),
            DISCOVERY + "instance-id=orders-1",
            DISCOVERY + "tags=v2",
            DISCOVERY + "metadata.team=blue",
            DISCOVERY + "health-check-interval=1s")) {
      List<ServiceInstance> found =
          await().until(() -> instances("orders"), list -> !list.isEmpty());
      assertThat(found).extracting(ServiceInstance::getInstanceId).containsExactly("orders-1");
      assertThat(found.get(0).getMetadata()).containsEntry("team", "blue");
      assertThat(found.get(0).getUri())
          .hasToString(
              "http://localhost:" + orders.getEnvironment().getProperty("local.server.port"));
      assertThat(consul.getHealthChecksForService("orders").getBody())
          .singleElement()
          .satisfies(check -> assertThat(check.getOutput()).contains("200"));
    }
    await().until(() -> instances("orders").isEmpty());
  }

  @Test
  void an_application_with_a_heartbeat_is_found_unless_it_is_out_of_service() {
    ConsulServiceRegistry registry = shop.getBean(ConsulServiceRegistry.class);
    ConsulRegistration registration = shop.getBean(ConsulRegistration.class);
    await().until(() -> instances("shop").size() == 1);

    registry.setStatus(registration, "OUT_OF_SERVICE");
    assertThat(registry.getStatus(registration)).isEqualTo("OUT_OF_SERVICE");
    assertThat(instances("shop")).isEmpty();

    registry.setStatus(registration, "UP");
    await().until(() -> instances("shop").size() == 1);
  }

  @Test
  void the_load_balancer_follows_the_query_tags_and_each_change_and_retries_unsent_calls()
      throws IOException {
    LoadBalancerClient balancer = shop.getBean(LoadBalancerClient.class);
    consul.agentServiceRegister(null, tagged("stock", 8080, "v1"));
    consul.agentServiceRegister(null, tagged("stock", 8081, "v2"));
    assertThat(chosenPorts(balancer)).containsExactly(8081);
    consul.agentServiceRegister(null, tagged("stock", 8082, "v2"));
    assertThat(chosenPorts(balancer)).containsExactlyInAnyOrder(8081, 8082);

    List<Integer> attempts = new ArrayList<>();
    int answered =
        balancer.execute(
            "stock",
            instance -> {
              attempts.add(instance.getPort());
              if (attempts.size() == 1) {
                throw new ConnectException();
              }
              return instance.getPort();
            });
    assertThat(attempts).containsExactlyInAnyOrder(8081, 8082);
    assertThat(chosenPorts(balancer)).containsExactly(answered);
  }

  @Test
  void is_offered_only_while_it_accepts_traffic_and_again_after_a_restart() {
    try (ConfigurableApplicationContext app =
        start("app", DISCOVERY + "register-health-check=false", DISCOVERY + "query-passing=true")) {
      DiscoveryClient discovery = app.getBean(DiscoveryClient.class);
      assertThat(discovery.getInstances("app")).hasSize(1);
      AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
      assertThat(discovery.getInstances("app")).isEmpty();
      AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);

      app.stop();
      app.start();
      assertThat(discovery.getInstances("app")).hasSize(1);
    }
  }

  @Test
  void a_blocking_query_returns_the_next_change() {
    FutureTask<List<HealthService>> query = new FutureTask<>(() -> watchUntilFound("billing"));
    Thread watcher = new Thread(query);
    watcher.start();
    await().until(() -> watcher.getState() == Thread.State.WAITING);

    consul.agentServiceRegister(null, service("billing"));
    assertThat(query).succeedsWithin(PATIENCE).satisfies(found -> assertThat(found).hasSize(1));
  }

  @Test
  void status_catalog_and_events_are_answered_by_the_node() {
    GossipNode node = shop.getBean(PacelineLifecycle.class).paceline().node();
    assertThat(consul.getStatusLeader().getBody()).contains(":" + node.address().getPort());
    assertThat(consul.getCatalogDatacenters(null).getBody()).containsExactly("eu");
    assertThat(consul.getCatalogNodes().getBody()).anyMatch(n -> n.getNode().equals(node.name()));
    assertThat(consul.getCatalogService("shop").getBody()).hasSize(1);

    consul.eventFire("deploy", "v2", "v2");
    await()
        .untilAsserted(
            () ->
                assertThat(consul.eventList(null, null, null, null, null).getBody())
                    .extracting(Event::getName)
                    .containsExactly("deploy"));
  }

  @Test
  void an_invalid_registration_fails_with_the_reason() {
    assertThatThrownBy(() -> consul.agentServiceRegister(null, service("")))
        .isInstanceOf(HttpClientErrorException.BadRequest.class)
        .hasMessageContaining("name");
  }

  @Test
  void key_value_methods_fail_with_the_reason() {
    List<Runnable> calls =
        List.of(
            () -> consul.getKVValue("config/shop", null),
            () -> consul.getKVValues("config/shop", null, 300L, 1),
            () -> consul.setKVValue("config/shop", "x"),
            () -> consul.deleteKVValues("config/shop"));
    for (Runnable call : calls) {
      assertThatThrownBy(call::run)
          .isInstanceOf(UnsupportedOperationException.class)
          .hasMessageContainingAll("config/shop", "no key/value store");
    }
  }

  @Test
  void an_application_with_an_optional_import_of_configuration_registers_at_its_node() {
    try (ConfigurableApplicationContext app =
        start("app", "spring.config.import=optional:consul:")) {
      assertThat(
              app.getBean(PacelineLifecycle.class)
                  .paceline()
                  .node()
                  .catalog()
                  .lookup("app")
                  .entries())
          .hasSize(1);
    }
  }

  @Test
  void no_node_starts_if_consul_is_disabled() {
    try (ConfigurableApplicationContext app = start("app", "spring.cloud.consul.enabled=false")) {
      assertThat(app.getBeansOfType(PacelineLifecycle.class)).isEmpty();
    }
  }

  @Test
  void the_client_connects_to_an_agent_if_paceline_is_disabled() {
    try (ConfigurableApplicationContext app =
        start(
            "app",
            "paceline.enabled=false",
            DISCOVERY + "enabled=false",
            DISCOVERY + "register=false")) {
      assertThatThrownBy(app.getBean(ConsulClient.class)::getStatusLeader)
          .isInstanceOf(ResourceAccessException.class)
          .hasMessageContaining("localhost:1/");
    }
  }

  private static ConfigurableApplicationContext start(String name, String... properties) {
    return new SpringApplicationBuilder(App.class)
        .properties(
            "spring.application.name=" + name,
            "spring.main.banner-mode=off",
            "server.port=0",
            "spring.cloud.consul.port=1",
            "spring.cloud.consul.config.import-check.enabled=false",
            DISCOVERY + "hostname=localhost",
            "paceline.profile=local",
            "paceline.tags.dc=eu",
            "paceline.bind=127.0.0.1:0")
        .properties(properties)
        .run();
  }

  private static List<ServiceInstance> instances(String service) {
    return shop.getBean(DiscoveryClient.class).getInstances(service);
  }

  /** A blocking query may return without a change, so a watch is a loop. */
  private static List<HealthService> watchUntilFound(String service) {
    var response = consul.getHealthServices(service);
    while (requireNonNull(response.getBody()).isEmpty()) {
      long index = requireNonNull(ConsulHeaders.getConsulIndex(response));
      response = consul.getHealthServices(service, false, null, null, new QueryParams(300, index));
    }
    return response.getBody();
  }

  private static Set<Integer> chosenPorts(LoadBalancerClient balancer) {
    return Stream.generate(() -> requireNonNull(balancer.choose("stock")).getPort())
        .limit(100)
        .collect(Collectors.toSet());
  }

  private static NewService tagged(String name, int port, String tag) {
    NewService service = service(name);
    service.setId(name + port);
    service.setPort(port);
    service.setTags(List.of(tag));
    return service;
  }

  private static NewService service(String name) {
    NewService service = new NewService();
    service.setName(name);
    service.setPort(8080);
    return service;
  }
}
