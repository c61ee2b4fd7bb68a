package io.paceline.http.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.routing.HttpReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejectedRequestsTest {
  private final TestAgent agent = new TestAgent("a");

  @AfterEach
  void close() {
    agent.close();
  }

  @ParameterizedTest
  @CsvSource({
    "GET, status/leader?dc=dc9, 500, No path to datacenter",
    "GET, status/peers?dc=dc9, 500, No path to datacenter",
    "GET, coordinate/nodes?dc=dc9, 500, No path to datacenter",
    "PUT, event/fire/deploy?dc=dc9, 500, No path to datacenter",
    "PUT, catalog/deregister?dc=dc9, 500, No path to datacenter",
    "GET, catalog/nodes?filter=Node matches `((a{999}){999}){999}`, 500, regular expression",
    "PUT, agent/force-leave/b, 500, No node found",
    "GET, coordinate/node/b, 404, no coordinate",
    "PUT, coordinate/update, 400, Vec must have 8 numbers",
    "PUT, agent/join/127.0.0.1?wan=1, 501, no WAN pool",
    "PUT, agent/token/default, 501, ACL",
    "GET, snapshot, 501, servers",
    "GET, peerings, 501, mesh"
  })
  void a_rejection_names_its_reason(String method, String path, int status, String reason) {
    HttpReply reply = agent.send(method, "/v1/" + path, "{}").join();
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.body().utf8()).contains(reason);
  }

  @Test
  void an_unknown_peer_has_no_nodes_as_in_consul() {
    assertThat(agent.send("GET", "/v1/catalog/nodes", "").join().body().utf8()).contains("Node");
    HttpReply reply = agent.send("GET", "/v1/catalog/nodes?peer=elsewhere", "").join();
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.body().utf8()).isEqualTo("[]");
  }
}
