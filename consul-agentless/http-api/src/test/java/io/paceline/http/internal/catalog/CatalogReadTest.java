package io.paceline.http.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.http.internal.ConsulFixture;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpCall;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CatalogReadTest {
  @AutoClose
  private final TestAgent agent =
      new TestAgent(ConsulFixture.SELF, node -> ConsulFixture.catalog().serviceCatalog());

  @Test
  void near_sorts_by_estimated_rtt_with_unknown_nodes_last() {
    var seconds =
        Map.of("srv1", Map.of("n2", 0.001, "n3", 0.02), "n3", Map.of("n2", 0.019, "n3", 0.0));
    agent.roundTrips =
        member -> node -> seconds.getOrDefault(member, Map.of()).getOrDefault(node, Double.NaN);

    assertThat(web(Map.of())).containsExactly("webA", "webB", "webC", "webD");
    assertThat(web(Map.of("near", List.of("_agent"))))
        .containsExactly("webC", "webD", "webA", "webB");
    assertThat(web(Map.of("near", List.of("SRV1")))).startsWith("webC");
    assertThat(web(Map.of("near", List.of("n3")))).startsWith("webD", "webC");
    assertThat(web(Map.of("near", List.of("unknown")))).startsWith("webA");
  }

  @Test
  void near_sorts_nodes_and_puts_the_named_node_first() {
    agent.roundTrips = member -> node -> node.equals("n3") ? 0.02 : Double.NaN;
    var near = Map.of("near", List.of("_agent"));
    HttpCall call = HttpCall.of("GET", "/v1/catalog/nodes", "", near, Bytes.EMPTY);

    assertThat(new CatalogRead(call, agent.local).nodes())
        .extracting(NodeEntry::name)
        .containsExactly("srv1", "n3", "n1", "n2");
  }

  @Test
  void the_service_parameter_ignores_case() {
    var named = Map.of("service", List.of("WEB"));
    HttpCall call = HttpCall.of("GET", "/v1/paceline/services", "", named, Bytes.EMPTY);

    assertThat(new CatalogRead(call, agent.local).named()).hasSize(4);
  }

  private List<String> web(Map<String, List<String>> parameters) {
    HttpCall call = HttpCall.of("GET", "/v1/health/service/web", "web", parameters, Bytes.EMPTY);
    return new CatalogRead(call, agent.local)
        .service("web").stream().map(entry -> entry.instance().id()).toList();
  }
}
