package io.paceline.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.fakes.FakeSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** A live Consul server whose catalog the test populates. */
final class LiveConsul implements AutoCloseable {
  private final ConsulProcess consul = ConsulProcess.startDev();

  /** The server's RPC port, which the catalog lists as the {@code consul} service's port. */
  final int serverPort = consul.serverPort();

  final RemoteServer dns =
      new RemoteServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), consul.dnsPort()));

  LiveConsul() throws IOException {}

  /** Registers everything but the server itself. */
  void register(FakeSource catalog) throws IOException {
    for (NodeEntry node : catalog.snapshot().nodes()) {
      if (!node.name().equals("srv1")) {
        put(object(node(node), "\"NodeMeta\":" + map(node.meta())));
      }
    }
    for (ServiceView view : catalog.snapshot().services()) {
      for (ServiceEntry entry : view.entries()) {
        if (!entry.node().name().equals("srv1")) {
          put(registration(entry));
        }
      }
    }
  }

  private static String node(NodeEntry node) {
    return field("Node", node.name()) + "," + field("Address", node.address());
  }

  private static String registration(ServiceEntry entry) {
    ServiceInstance instance = entry.instance();
    String weights =
        "{\"Passing\":%d,\"Warning\":%d}"
            .formatted(instance.weights().passing(), instance.weights().warning());
    String service =
        object(
            field("ID", instance.id()),
            field("Service", instance.service()),
            field("Address", instance.address().orElse("")),
            "\"Port\":" + instance.port(),
            "\"Weights\":" + weights,
            "\"Tags\":"
                + instance.tags().stream()
                    .map(LiveConsul::text)
                    .collect(Collectors.joining(",", "[", "]")));
    String checks =
        instance.checks().stream()
            .map(check -> check(check, instance))
            .collect(Collectors.joining(",", "[", "]"));
    return object(
        field("Node", entry.node().name()),
        "\"SkipNodeUpdate\":true",
        "\"Service\":" + service,
        "\"Checks\":" + checks);
  }

  private static String check(CheckReport check, ServiceInstance instance) {
    return object(
        field("Node", instance.node().orElseThrow()),
        field("CheckID", instance.id() + ":" + check.id()),
        field("Name", check.name()),
        field("Status", check.status().name().toLowerCase(Locale.ROOT)),
        field("ServiceID", instance.id()));
  }

  private static String map(Map<String, String> map) {
    return map.entrySet().stream()
        .map(e -> field(e.getKey(), e.getValue()))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private static String object(String... fields) {
    return "{" + String.join(",", fields) + "}";
  }

  private static String field(String name, String value) {
    return text(name) + ":" + text(value);
  }

  /** Quotes a JSON string. The test catalog contains nothing that needs escaping. */
  private static String text(String value) {
    return "\"" + value + "\"";
  }

  private void put(String body) throws IOException {
    assertThat(consul.put("/v1/catalog/register", body)).as("%s", body).startsWith("true");
  }

  @Override
  public void close() {
    consul.close();
  }
}
