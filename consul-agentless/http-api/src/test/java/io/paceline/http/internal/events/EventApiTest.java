package io.paceline.http.internal.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpReply;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventApiTest {
  private final TestAgent agent = new TestAgent("a");

  @AfterEach
  void close() {
    agent.close();
  }

  private String fire(String target) {
    HttpReply reply = agent.send("PUT", "/v1/event/fire/" + target, "v2").join();
    assertThat(reply.status()).isEqualTo(200);
    return reply.body().utf8();
  }

  private String listed() {
    return agent.get("/v1/event/list?name=deploy").body().utf8();
  }

  @Test
  void each_fired_event_is_returned_as_it_is_listed() {
    String first = fire("deploy");
    String second = fire("deploy");
    assertThat(first).containsPattern("\"ID\":\"[-0-9a-f]{36}\"").isNotEqualTo(second);
    assertThat(listed()).isEqualTo("[" + first + "," + second + "]");
  }

  @Test
  void lists_only_events_whose_filters_match_this_agent() {
    agent
        .registry()
        .registerAsync(ServiceInstance.builder("web").port(0).tags(List.of("blue")).build())
        .join();
    fire("deploy?node=b");
    fire("deploy?service=db");
    fire("deploy?service=web&tag=green");
    String matching = fire("deploy?node=a|b&service=^w&tag=blue");
    assertThat(listed()).isEqualTo("[" + matching + "]").contains("\"TagFilter\":\"blue\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"node=(", "node=((a{999}){999}){999}", "node=a%09", "tag=blue"})
  void rejects_an_invalid_filter(String filter) {
    assertThat(agent.send("PUT", "/v1/event/fire/deploy?" + filter, "").join().status())
        .isEqualTo(400);
  }
}
