package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpCaller;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetricsApiTest {
  @Test
  void an_agent_whose_seed_lists_only_itself_is_ready() throws IOException {
    int port = Ports.free();
    try (DefaultGossipNode node = node(port, port)) {
      await().until(() -> readiness(node) == 200);
    }
  }

  @Test
  void an_agent_that_has_reached_no_seed_is_not_ready() throws IOException {
    try (DefaultGossipNode node = node(0, 1)) {
      assertThat(readiness(node)).isEqualTo(503);
      await()
          .until(
              () ->
                  get(node, "/readyz", "*/*").body().utf8().contains("could not join 127.0.0.1:1"));
    }
  }

  @Test
  void agent_metrics_are_json_unless_the_client_accepts_the_prometheus_format() throws IOException {
    try (DefaultGossipNode node = DefaultGossipNode.start(config(0).build())) {
      for (String accept : List.of("*/*", "text/plain", "application/json, text/plain, */*")) {
        assertThat(get(node, "/v1/agent/metrics", accept).body().utf8()).startsWith("{");
      }
      for (String accept :
          List.of(
              "application/openmetrics-text;version=1.0.0,text/plain;q=0.5",
              "text/plain;version=0.0.4;q=1,*/*;q=0.1",
              "Text/Plain; version=0.4.0")) {
        assertThat(get(node, "/v1/agent/metrics", accept).body().utf8()).startsWith("# HELP");
      }
    }
  }

  private static GossipConfig.Builder config(int port) {
    return GossipConfig.lan("a").bind("127.0.0.1", port);
  }

  private static DefaultGossipNode node(int port, int seedPort) throws IOException {
    return DefaultGossipNode.start(config(port).join("127.0.0.1:" + seedPort).build());
  }

  private static int readiness(DefaultGossipNode node) {
    return get(node, "/readyz", "*/*").status();
  }

  private static HttpReply get(DefaultGossipNode node, String path, String accept) {
    Router.Builder routes = Router.builder();
    new MetricsApi(node.name(), node.catalog(), node::metrics, () -> true).addTo(routes);
    HttpCaller caller =
        new HttpCaller(
            Map.of("Accept", accept)::get, token -> false, Identity.IN_PROCESS, AuditLog.NONE);
    HttpCall call = HttpCall.of("GET", path, "", Map.of(), Bytes.EMPTY, caller);
    return routes.build().handle(call).toCompletableFuture().join();
  }
}
