package io.paceline.sidecar.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.Router;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReadinessTest {
  @Test
  void an_agent_whose_seed_lists_only_itself_is_ready() throws IOException {
    int port;
    try (GossipNode earlier = GossipNode.start(config(0).build())) {
      port = earlier.address().getPort(); // free for both UDP and TCP
    }
    try (GossipNode node = node(port, port)) {
      await().atMost(Duration.ofSeconds(60)).until(() -> readiness(node) == 200);
    }
  }

  @Test
  void an_agent_that_has_reached_no_seed_is_not_ready() throws IOException {
    try (GossipNode node = node(0, 1)) {
      assertThat(readiness(node)).isEqualTo(503);
    }
  }

  private static GossipConfig.Builder config(int port) {
    return GossipConfig.lan("a").bind("127.0.0.1", port);
  }

  private static GossipNode node(int port, int seedPort) throws IOException {
    return GossipNode.start(config(port).seeds("127.0.0.1:" + seedPort).build());
  }

  private static int readiness(GossipNode node) {
    Router.Builder routes = Router.builder();
    new MetricsApi(node, List::of).addTo(routes);
    HttpCall call = HttpCall.of("GET", "/readyz", "", Map.of(), Bytes.EMPTY);
    return routes.build().handle(call).toCompletableFuture().join().status();
  }
}
