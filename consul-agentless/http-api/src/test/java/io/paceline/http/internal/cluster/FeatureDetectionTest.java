package io.paceline.http.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.gossip.cluster.Member;
import io.paceline.http.internal.TestAgent;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeatureDetectionTest {
  private final TestAgent agent = new TestAgent("a");

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void the_version_is_that_of_consuls_api_with_our_own_beside_it() {
    JsonObject config = get("/v1/agent/self").getAsJsonObject().getAsJsonObject("Config");
    JsonObject version = get("/v1/agent/version").getAsJsonObject();
    assertThat(config.get("Version").getAsString()).isEqualTo("1.22.7");
    assertThat(version.get("HumanVersion")).isEqualTo(config.get("Version"));
    assertThat(version.get("PacelineVersion"))
        .isNotNull()
        .isEqualTo(config.get("PacelineVersion"))
        .isNotEqualTo(config.get("Version"));
  }

  @Test
  void the_mesh_and_profiling_are_reported_as_disabled() {
    assertThat(get("/v1/agent/self").getAsJsonObject().get("DebugConfig").toString())
        .contains("\"ConnectEnabled\":false", "\"GRPCPort\":-1", "\"EnableDebug\":false");
  }

  @Test
  void only_consuls_list_of_members_has_consuls_tags() {
    assertThat(get("/v1/agent/members").toString())
        .contains("\"role\":\"consul\"", "\"dc\":\"dc1\"");
    assertThat(get("/v1/paceline/members").toString())
        .contains("\"Name\":\"a\"")
        .doesNotContain("role");
  }

  @Test
  void a_members_own_tag_is_not_replaced() {
    agent.send("PUT", "/v1/paceline/tags", "{'Set':{'role':'web'}}").join();
    assertThat(get("/v1/agent/members").toString()).contains("\"role\":\"web\"");
  }

  @Test
  void members_are_clients_beside_consuls_servers() {
    assertThat(new ConsulMemberView(agent.local, false).toJson(agent.node.localSerfMember()).tags())
        .containsEntry("role", "node");
  }

  @Test
  void a_plain_serf_member_is_not_shown_as_an_agent() {
    Member serf = agent.node.localSerfMember().toBuilder().tags(Map.of()).build();
    assertThat(new ConsulMemberView(agent.local, true).toJson(serf).tags()).isEmpty();
  }

  private JsonElement get(String uri) {
    return JsonParser.parseString(agent.get(uri).body().utf8());
  }
}
