package io.paceline.http.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpReply;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeclinedOperationsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/v1/agent/join/127.0.0.1:1",
        "/v1/agent/force-leave/a",
        "/v1/paceline/event/deploy",
        "/v1/paceline/tags"
      })
  void an_operation_on_a_closed_node_names_the_cause(String path) {
    TestAgent agent = new TestAgent("a");
    agent.close();

    HttpReply reply = agent.send("PUT", path, "{}").join();

    assertThat(reply.status()).isEqualTo(503);
    assertThat(reply.body().utf8()).contains("closed");
  }
}
