package io.paceline.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.paceline.Paceline;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.HealthCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;

/** Tests the properties that no larger scenario covers. */
@Timeout(120)
class PropertyEffectsTest {
  private static final InetSocketAddress FREE_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final ApplicationContextRunner application =
      PacelineAutoConfigurationTest.APPLICATION.withPropertyValues(
          "spring.application.name=orders", "paceline.registration.port=9090");

  private final ApplicationContextRunner member =
      application.withPropertyValues("paceline.bind=127.0.0.1:0", "paceline.profile=local");

  @Test
  @EffectOf({
    "paceline.registration.address",
    "paceline.registration.id",
    "paceline.registration.metadata",
    "paceline.registration.port",
    "paceline.registration.secure",
    "paceline.registration.service",
    "paceline.registration.tags",
    "paceline.registration.warm-up",
    "paceline.registration.weight",
    "paceline.zone"
  })
  void the_registration_properties_describe_the_instance() {
    member
        .withPropertyValues(
            "paceline.registration.address=billing.example.com",
            "paceline.registration.id=first",
            "paceline.registration.metadata.team=red",
            "paceline.registration.metadata.[负责人]=王",
            "paceline.registration.secure=true",
            "paceline.registration.service=billing",
            "paceline.registration.tags=v1,blue",
            "paceline.registration.warm-up=3m",
            "paceline.registration.weight=7",
            "paceline.zone=b")
        .run(
            context -> {
              ServiceInstance instance = registered(context).getFirst();
              assertThat(instance.id()).isEqualTo("first");
              assertThat(instance.meta()).containsEntry("team", "red").containsEntry("负责人", "王");
              assertThat(instance.tags()).containsExactly("v1", "blue");
              assertThat(instance.warmUp()).hasMinutes(3);
              assertThat(instance.weights().passing()).isEqualTo(7);
              assertThat(instance.zone()).contains("b");
              assertThat(found(context, "billing").getFirst().getUri())
                  .hasToString("https://billing.example.com:9090");
            });
  }

  @Test
  @EffectOf({
    "paceline.registration.enabled",
    "spring.cloud.service-registry.auto-registration.enabled"
  })
  void without_registration_the_application_keeps_its_registry_and_still_finds_services() {
    for (String off : List.of("paceline.registration.enabled", Switches.AUTO_REGISTRATION)) {
      member
          .withPropertyValues(off + "=false")
          .run(
              context -> {
                assertThat(registered(context)).isEmpty();
                context
                    .getBean(PacelineServiceRegistry.class)
                    .register(context.getBean(PacelineRegistration.class));
                assertThat(found(context, "orders")).hasSize(1);
              });
    }
  }

  @Test
  @EffectOf({
    "management.health.paceline.enabled",
    "spring.cloud.discovery.blocking.enabled",
    "spring.cloud.discovery.reactive.enabled"
  })
  void each_part_can_be_turned_off() {
    assertRemoves("management.health.paceline.enabled", "pacelineHealthIndicator");
    assertRemoves("spring.cloud.discovery.blocking.enabled", "pacelineDiscoveryClient");
    assertRemoves("spring.cloud.discovery.reactive.enabled", "pacelineReactiveDiscoveryClient");
  }

  private void assertRemoves(String property, String bean) {
    member.run(context -> assertThat(context).hasBean(bean));
    member
        .withPropertyValues(property + "=false")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(bean));
    assertThat(Switches.OF_BEANS).as("the switches that an AOT build fixes").contains(property);
  }

  @Test
  @EffectOf("paceline.discovery.only-passing")
  void only_passing_omits_an_instance_with_a_warning() {
    HealthCheck warning =
        HealthCheck.ttl(Duration.ofHours(1)).initialStatus(HealthStatus.WARNING).build();
    for (boolean onlyPassing : List.of(false, true)) {
      member
          .withPropertyValues("paceline.discovery.only-passing=" + onlyPassing)
          .run(
              context -> {
                node(context).register(ServiceInstance.builder("stock").port(80).build(), warning);
                assertThat(found(context, "stock")).hasSize(onlyPassing ? 0 : 1);
              });
    }
  }

  @Test
  @EffectOf("paceline.discovery.upper-case-service-ids")
  void service_ids_can_be_in_upper_case() {
    member
        .withPropertyValues("paceline.discovery.upper-case-service-ids=true")
        .run(
            context ->
                assertThat(found(context, "orders").getFirst().getServiceId()).isEqualTo("ORDERS"));
  }

  @Test
  @EffectOf("paceline.health.interval")
  void the_health_group_is_checked_at_its_interval() {
    AtomicInteger checks = new AtomicInteger();
    ApplicationHealth counting =
        _ -> {
          checks.incrementAndGet();
          return "UP";
        };
    member
        .withBean(ApplicationHealth.class, () -> counting)
        .withPropertyValues("paceline.health.group=traffic", "paceline.health.interval=100ms")
        // At the default interval, the wait would time out.
        .run(_ -> await().until(() -> checks.get() > 8));
  }

  @Test
  @EffectOf("paceline.key")
  void only_a_member_with_the_key_can_join() throws IOException {
    try (Paceline peer = Paceline.builder().bind("127.0.0.1:0").start()) {
      member
          .withPropertyValues(StarterPropertiesTest.KEY)
          .run(
              context -> {
                var gossip = node(context).gossip().orElseThrow();
                assertThat(gossip.join(List.of(addressOf(peer))))
                    .failsWithin(Duration.ofMinutes(1));
                member
                    .withPropertyValues(
                        StarterPropertiesTest.KEY, "paceline.join=" + addressOf(node(context)))
                    .run(_ -> await().until(() -> gossip.members().size() == 2));
              });
    }
  }

  @Test
  @EffectOf("paceline.drain-delay")
  void the_shutdown_waits_for_the_drain_delay() throws IOException {
    try (Paceline peer = Paceline.builder().bind("127.0.0.1:0").start()) {
      member
          .withPropertyValues("paceline.drain-delay=1h", "paceline.join=" + addressOf(peer))
          .run(
              context -> {
                peer.service("orders").await(Duration.ofMinutes(1));
                Thread stopping = Thread.ofPlatform().start(context::stop);
                await().until(() -> isDraining(peer));

                assertThat(stopping.join(Duration.ofSeconds(1))).as("has stopped").isFalse();
                stopping.interrupt();
                stopping.join();
              });
    }
  }

  private static boolean isDraining(Paceline peer) {
    return peer.catalog().lookupRegistered("orders").entries().stream()
        .map(ServiceEntry::instance)
        .anyMatch(instance -> instance.drainingUntil().isPresent());
  }

  @Test
  @EffectOf({"paceline.agent", "paceline.agent.token", "paceline.consul.token"})
  void the_token_is_sent_to_its_agent_or_consul_server() throws IOException {
    for (String role : List.of("paceline.agent", "paceline.consul")) {
      assertSendsToken(HttpServer.create(FREE_PORT, 0), role + "=http://", role + ".token=hunter2");
    }
  }

  @Test
  @EffectOf({"paceline.agent.ca-file", "paceline.agent.token-file"})
  void the_agents_ca_and_token_are_read_from_files(@TempDir Path folder) throws Exception {
    X509Bundle certificate =
        new CertificateBuilder()
            .subject("CN=agent")
            .addSanIpAddress("127.0.0.1")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
    HttpsServer agent = HttpsServer.create(FREE_PORT, 0);
    agent.setHttpsConfigurator(new HttpsConfigurator(tls));

    assertSendsToken(
        agent,
        "paceline.agent=https://",
        "paceline.agent.ca-file="
            + Files.writeString(folder.resolve("ca.pem"), certificate.getCertificatePEM()),
        "paceline.agent.token-file=" + Files.writeString(folder.resolve("token"), "hunter2\n"));
  }

  private void assertSendsToken(HttpServer server, String urlProperty, String... properties) {
    List<String> headers = new CopyOnWriteArrayList<>();
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestHeaders().values().forEach(headers::addAll);
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
    server.start();
    try {
      application
          .withPropertyValues(urlProperty + "127.0.0.1:" + server.getAddress().getPort())
          .withPropertyValues(properties)
          .withPropertyValues("paceline.registration.enabled=false")
          .run(
              context -> {
                var _ = node(context).catalog().load("stock");
                await().until(() -> headers.stream().anyMatch(it -> it.endsWith("hunter2")));
              });
    } finally {
      server.stop(0);
    }
  }

  private static String addressOf(Paceline node) {
    return "127.0.0.1:" + node.gossip().orElseThrow().address().getPort();
  }

  private static Paceline node(ApplicationContext context) {
    return context.getBean(PacelineLifecycle.class).paceline();
  }

  private static List<ServiceInstance> registered(ApplicationContext context) {
    return List.copyOf(node(context).registry().registrations());
  }

  private static List<org.springframework.cloud.client.ServiceInstance> found(
      ApplicationContext context, String service) {
    return requireNonNull(context.getBean(DiscoveryClient.class).getInstances(service));
  }
}
