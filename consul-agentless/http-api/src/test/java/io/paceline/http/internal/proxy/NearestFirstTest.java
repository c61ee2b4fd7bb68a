package io.paceline.http.internal.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.consul.internal.mapping.NodeIdentity;
import io.paceline.consul.internal.message.RelayedResponse;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.local.LocalAgent;
import io.paceline.http.internal.local.PoolDatacenters;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NearestFirstTest {
  private static final String MEMBER = "Web.example";
  private static final String OWN = NodeIdentity.of(MEMBER).name();

  @AutoClose private final TestAgent agent = new TestAgent(MEMBER);
  private final Distances distances =
      new MemberDistances(
          new LocalAgent(
              MEMBER,
              "dc1",
              agent.node.catalog(),
              agent.registry(),
              Optional.of(agent.node),
              agent.node::roundTrips,
              new PoolDatacenters()));

  private Optional<NearestFirst> order(String url) {
    return NearestFirst.of(TestAgent.call("GET", url, ""), distances);
  }

  private String sorted(String url, String body) {
    Bytes json = Bytes.utf8(body.replace('\'', '"'));
    RelayedResponse response = new RelayedResponse(200, Map.of(), json, Optional.empty());
    return order(url).orElseThrow().sort(response).body().utf8().replace('"', '\'');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "/v1/health/service/web?near=_agent | {'Node':{'Node':'%s','Meta':null}}",
        "/v1/catalog/service/web?near=Web.example | {'Node':'%s'}",
        "/v1/health/state/any?near=_agent | {'Node':'%s','Output':'<b>'}"
      })
  void own_node_comes_first_and_nodes_outside_the_cluster_keep_their_order(
      String url, String entry) {
    String list = "[%1$s,%1$s,%1$s]".formatted(entry);

    assertThat(sorted(url, list.formatted("z", OWN, "a"))).isEqualTo(list.formatted(OWN, "z", "a"));
  }

  @Test
  void limit_of_a_prepared_query_applies_after_sorting() {
    String url = "/v1/query/q/execute?limit=1&near=" + OWN;

    assertThat(order(url).orElseThrow().unlimited().parameter("limit")).contains("0");
    assertThat(sorted(url, "{'Nodes':[{'Node':{'Node':'a'}},{'Node':{'Node':'" + OWN + "'}}]}"))
        .isEqualTo("{'Nodes':[{'Node':{'Node':'" + OWN + "'}}]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/catalog/nodes?near=server-1", "/v1/kv/k?raw&near=_agent"})
  void other_requests_are_left_to_the_servers(String url) {
    assertThat(order(url)).isEmpty();
  }
}
