package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.util.Version;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.testing.Extended;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.web.client.RestClient;

/** Tests typical applications, each with a web server and a node on loopback. */
@Timeout(180)
class SpringApplicationTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Shared by the tests that neither stop it nor count its members and services. */
  private static ConfigurableApplicationContext shop;

  private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class App {
    @Bean
    Heartbeats heartbeats() {
      return new Heartbeats();
    }
  }

  static final class Heartbeats {
    private final AtomicInteger heard = new AtomicInteger();

    @EventListener
    public void onHeartbeat(HeartbeatEvent event) {
      heard.incrementAndGet();
    }
  }

  @BeforeAll
  static void startShop() {
    shop = run("shop", "paceline.zone=eu-1", "paceline.discovery.prefer-zone=true");
  }

  @AfterAll
  static void stopShop() {
    shop.close();
  }

  @AfterEach
  void close() {
    contexts.forEach(ConfigurableApplicationContext::close);
  }

  private static ConfigurableApplicationContext run(String application, String... properties) {
    return new SpringApplicationBuilder(App.class)
        .properties(
            "spring.application.name=" + application,
            "spring.main.banner-mode=off",
            "spring.jmx.enabled=false",
            "server.port=0",
            "management.endpoint.health.show-details=always",
            "paceline.profile=local",
            "paceline.bind=127.0.0.1:0")
        .properties(properties)
        .run();
  }

  /** Starts an application that is closed after the test. */
  private ConfigurableApplicationContext start(String application, String... properties) {
    var context = run(application, properties);
    contexts.add(context);
    return context;
  }

  private ConfigurableApplicationContext joined(
      ConfigurableApplicationContext first, String application, String... properties) {
    List<String> all = new ArrayList<>(List.of(properties));
    int port =
        first
            .getBean(PacelineLifecycle.class)
            .paceline()
            .gossip()
            .orElseThrow()
            .address()
            .getPort();
    all.add("paceline.join=127.0.0.1:" + port);
    return start(application, all.toArray(String[]::new));
  }

  private static List<ServiceInstance> instances(
      ConfigurableApplicationContext context, String service) {
    return context.getBean(DiscoveryClient.class).getInstances(service);
  }

  private static void awaitInstances(
      ConfigurableApplicationContext context, String service, int count) {
    await(count + " of " + service).until(() -> instances(context, service).size() == count);
  }

  @Test
  void an_application_is_found_with_its_port_and_metadata_and_leaves_when_it_stops() {
    ConfigurableApplicationContext orders =
        joined(
            shop,
            "orders",
            "paceline.zone=eu-1",
            "paceline.registration.weight=3",
            "paceline.registration.tags=v2",
            "paceline.registration.metadata.team=blue");
    awaitInstances(shop, "orders", 1);

    ServiceInstance instance = instances(shop, "orders").get(0);
    assertThat(instance.getHost()).isEqualTo("127.0.0.1");
    assertThat(instance.getPort()).isEqualTo(port(orders));
    assertThat(instance.getUri()).hasToString("http://127.0.0.1:" + instance.getPort());
    assertThat(instance.getMetadata())
        .containsEntry("team", "blue")
        .containsEntry("zone", "eu-1")
        .containsEntry("weight", "3");
    assertThat(shop.getBean(DiscoveryClient.class).getServices()).contains("orders", "shop");
    assertThat(reactive(shop)).extracting(ServiceInstance::getPort).contains(instance.getPort());

    String name = orders.getBean(PacelineLifecycle.class).paceline().gossip().orElseThrow().name();
    orders.close();
    awaitInstances(shop, "orders", 0);
    var node = shop.getBean(PacelineLifecycle.class).paceline().gossip().orElseThrow();
    await("the leave, which follows the deregistration")
        .until(
            () ->
                node.formerMembers().stream()
                    .anyMatch(
                        member ->
                            member.name().equals(name) && member.status() == MemberStatus.LEFT));
  }

  private static @Nullable List<ServiceInstance> reactive(ConfigurableApplicationContext context) {
    return context
        .getBean("pacelineReactiveDiscoveryClient", ReactiveDiscoveryClient.class)
        .getInstances("orders")
        .collectList()
        .block(TIMEOUT);
  }

  @Test
  void heartbeats_report_new_services_but_not_each_instance_and_health_reports_members() {
    ConfigurableApplicationContext billing = start("billing");
    AtomicInteger heard = billing.getBean(Heartbeats.class).heard;
    await("the first heartbeat").until(() -> heard.get() > 0);
    assertThat(health(billing)).contains("\"up\":1");

    ConfigurableApplicationContext orders = joined(billing, "orders");
    awaitInstances(billing, "orders", 1);
    int before = heard.get();
    PacelineServiceRegistry registry = orders.getBean(PacelineServiceRegistry.class);
    for (int port = 1; port <= 10; port++) {
      var admin = io.paceline.catalog.ServiceInstance.builder("admin").id("admin-" + port);
      registry.register(PacelineRegistration.of(admin.port(port).build(), "127.0.0.1"));
      awaitInstances(billing, "admin", port);
    }
    await("a heartbeat for admin").until(() -> heard.get() > before);
    assertThat(heard).hasValueLessThan(before + 5);

    assertThat(health(billing)).contains("\"status\":\"UP\"", "\"up\":2", "\"services\":3");
    billing.close();
    await().untilAsserted(() -> assertThat(health(orders)).contains("UNKNOWN"));
  }

  @Test
  void the_health_details_say_why_the_application_is_alone() {
    var alone = start("orders", "paceline.join=127.0.0.1:1");
    await()
        .untilAsserted(
            () ->
                assertThat(health(alone))
                    .contains("UNKNOWN", "this member is alone: could not join 127.0.0.1:1"));
  }

  @Test
  @Extended // waits 28 s for the search to end
  void a_failed_call_names_the_seed_of_a_cluster_of_one() {
    var alone = start("orders", "paceline.join=127.0.0.1:1");
    RestClient client =
        RestClient.builder()
            .requestInterceptor(alone.getBean(LoadBalancerInterceptor.class))
            .build();
    await()
        .untilAsserted(
            () ->
                assertThatThrownBy(
                        () -> client.get().uri("http://billing/").retrieve().toBodilessEntity())
                    .hasMessageContaining(
                        "no service billing; this member is alone: could not join 127.0.0.1:1"));
  }

  private static @Nullable String health(ConfigurableApplicationContext context) {
    String url = "http://127.0.0.1:" + port(context) + "/actuator/health/paceline";
    return RestClient.create(url).get().retrieve().body(String.class);
  }

  private static int port(ConfigurableApplicationContext context) {
    return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
  }

  @Test
  void an_application_that_is_out_of_service_is_hidden_until_it_is_up_again() {
    ConfigurableApplicationContext orders = start("orders");
    PacelineServiceRegistry registry = orders.getBean(PacelineServiceRegistry.class);
    PacelineRegistration registration = orders.getBean(PacelineRegistration.class);
    awaitInstances(orders, "orders", 1);

    registry.setStatus(registration, "OUT_OF_SERVICE");
    assertThat(instances(orders, "orders")).isEmpty();
    assertThat(status(registry, registration)).isEqualTo("OUT_OF_SERVICE");
    registry.setStatus(registration, "UP");
    assertThat(instances(orders, "orders")).hasSize(1);
    assertThat(status(registry, registration)).isEqualTo("UP");
    registry.deregister(registration);
    assertThat(status(registry, registration)).isEqualTo("UNKNOWN");
  }

  private static String status(
      PacelineServiceRegistry registry, PacelineRegistration registration) {
    return registry.getStatus(registration);
  }

  @Test
  @EffectOf("paceline.discovery.prefer-zone")
  void prefer_zone_omits_the_instances_of_other_zones() {
    var paceline = shop.getBean(PacelineLifecycle.class).paceline();
    var stock = io.paceline.catalog.ServiceInstance.builder("stock");
    paceline.register(stock.id("near").zone("eu-1").port(8081).build());
    paceline.register(stock.id("far").zone("eu-2").port(8082).build());

    assertThat(paceline.catalog().lookup("stock").entries()).hasSize(2);
    assertThat(instances(shop, "stock")).extracting(ServiceInstance::getPort).containsExactly(8081);
  }

  /**
   * Exercises Netty's HTTP/1 and HTTP/2 codecs. The gRPC check is expected to fail because Tomcat
   * closes HTTP/2 connections.
   */
  @Test
  void health_checks_run_on_the_netty_of_spring_boot() {
    var paceline = shop.getBean(PacelineLifecycle.class).paceline();
    Duration interval = Duration.ofMillis(200);
    String url = "http://127.0.0.1:" + port(shop) + "/actuator/health";
    paceline
        .registry()
        .registerAsync(
            io.paceline.catalog.ServiceInstance.builder("checked").port(0).build(),
            HealthCheck.http(url).interval(interval).timeout(TIMEOUT).build(),
            HealthCheck.grpc("127.0.0.1", port(shop), "")
                .interval(interval)
                .timeout(TIMEOUT)
                .build())
        .join();
    await()
        .untilAsserted(
            () ->
                assertThat(paceline.catalog().lookupRegistered("checked").entries())
                    .flatExtracting(entry -> entry.instance().checks())
                    .filteredOn(check -> !check.isNodeCheck())
                    .extracting(CheckReport::output)
                    .containsExactlyInAnyOrder(
                        "HTTP GET " + url + ": 200",
                        "the connection was closed without a response"));
  }

  /** Confirms that this class ran on Spring Boot's Netty version (decision 19). */
  @Test
  void the_netty_here_is_the_one_that_spring_boot_pins() {
    String pinned = SpringBootVersion.getVersion().startsWith("3.") ? "-4.1." : "-4.2.";
    assertThat(Version.identify().get("netty-transport")).asString().contains(pinned);
  }
}
