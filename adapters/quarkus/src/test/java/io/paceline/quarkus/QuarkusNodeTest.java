package io.paceline.quarkus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import io.paceline.catalog.ServiceEntry;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.vertx.http.HttpServerStart;
import io.quarkus.vertx.http.HttpsServerStart;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.stork.api.ServiceInstance;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the bean with simulated Quarkus lifecycle events. {@code QuarkusIT} tests a complete
 * application.
 */
class QuarkusNodeTest {
  private final List<QuarkusNode> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    nodes.forEach(QuarkusNode::close);
  }

  @Test
  void the_application_is_registered_when_its_server_starts_and_drains_at_shutdown()
      throws IOException {
    QuarkusNode node = create(Map.of());
    assertThat(discover(node, "orders")).isEmpty();

    startServers(node);
    assertThat(discover(node, "orders"))
        .extracting(ServiceInstance::getHost, ServiceInstance::getPort, ServiceInstance::isSecure)
        .containsExactly(tuple("127.0.0.1", 8080, false));

    node.onShutdown(new ShutdownDelayInitiatedEvent());
    ServiceEntry entry = node.paceline().catalog().lookupRegistered("orders").entries().get(0);
    assertThat(entry.instance().drainingUntil()).isPresent();
  }

  @Test
  void a_secure_application_registers_only_its_https_port() throws IOException {
    QuarkusNode node = create(Map.of("paceline.registration.secure", "true"));
    startServers(node);

    assertThat(discover(node, "orders"))
        .extracting(ServiceInstance::getPort, ServiceInstance::isSecure)
        .containsExactly(tuple(8443, true));
  }

  @Test
  void properties_describe_the_node_and_the_instance() throws IOException {
    QuarkusNode node =
        create(
            Map.of(
                "paceline.node", "shop-1",
                "paceline.zone", "east",
                "paceline.registration.service", "checkout",
                "paceline.registration.tags", "v2,canary"));
    startServers(node);

    ServiceEntry entry = node.paceline().catalog().lookupRegistered("checkout").entries().get(0);
    assertThat(entry.node().name()).isEqualTo("shop-1");
    assertThat(entry.instance().zone()).contains("east");
    assertThat(entry.instance().tags()).containsExactlyInAnyOrder("v2", "canary");
    assertThat(discover(node, "orders")).isEmpty();
  }

  @Test
  void registration_can_be_turned_off() throws IOException {
    QuarkusNode node = create(Map.of("paceline.registration.enabled", "false"));
    startServers(node);

    assertThat(discover(node, "orders")).isEmpty();
  }

  @Test
  void an_invalid_property_fails_the_start_and_is_named() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> create(Map.of("paceline.profile", "fastest")))
        .withMessageContaining("paceline.profile");
  }

  private QuarkusNode create(Map<String, String> properties) throws IOException {
    QuarkusNode node =
        new QuarkusNode(
            new SmallRyeConfigBuilder()
                .withDefaultValue("quarkus.application.name", "orders")
                .withDefaultValue("quarkus.http.port", "8080")
                .withDefaultValue("quarkus.http.ssl-port", "8443")
                .withDefaultValue("paceline.bind", "127.0.0.1:0")
                .withDefaultValues(properties)
                .build());
    nodes.add(node);
    return node;
  }

  private static void startServers(QuarkusNode node) {
    node.onHttpStart(new HttpServerStart(new HttpServerOptions()));
    node.onHttpsStart(new HttpsServerStart(new HttpServerOptions()));
  }

  private static List<ServiceInstance> discover(QuarkusNode node, String service) {
    return new StorkDiscovery(node.choosers(), service)
        .getServiceInstances()
        .await()
        .atMost(Duration.ofMinutes(1));
  }
}
