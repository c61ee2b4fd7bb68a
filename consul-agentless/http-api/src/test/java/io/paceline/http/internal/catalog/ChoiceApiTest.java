package io.paceline.http.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.http.internal.ConsulFixture;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ChoiceApiTest {
  private static final int MANY = 2_000;

  private final FakeSource catalog = ConsulFixture.catalog();

  @AutoClose
  private final TestAgent agent =
      new TestAgent(ConsulFixture.SELF, node -> catalog.serviceCatalog());

  @Test
  void critical_instances_are_excluded_and_weights_bias_the_order() {
    int heaviestFirst = 0;
    for (int i = 0; i < MANY; i++) {
      List<String> order = chosen("web");
      assertThat(order).containsExactlyInAnyOrder("webA", "webB", "webD");
      heaviestFirst += order.get(0).equals("webA") ? 1 : 0;
    }
    // Expect 10/12, with a tolerance of six standard deviations for 2,000 samples.
    assertThat(heaviestFirst / (double) MANY).isEqualTo(10 / 12.0, offset(0.05));
  }

  @Test
  void filters_by_passing_and_tag_and_limits_the_count() {
    assertThat(chosen("web?passing")).containsExactlyInAnyOrder("webA", "webB");
    assertThat(chosen("web?tag=v1")).containsExactly("webB");
    assertThat(chosen("web?max=2")).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void prefers_the_local_zone_and_excludes_draining_instances() {
    place("eu-1", "near1", "near2", "near3", "near4");
    place("eu-2", "far");
    assertThat(chosen("db")).hasSize(5);
    assertThat(chosen("db?zone=eu-1"))
        .containsExactlyInAnyOrder("near1", "near2", "near3", "near4");
    long soon = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
    catalog.instance(at("eu-1", "near1").drainingUntil(Instant.ofEpochMilli(soon)).build());
    assertThat(chosen("db?zone=eu-1")).containsExactlyInAnyOrder("near2", "near3", "near4");
  }

  @Test
  void near_selects_the_instances_with_the_lowest_rtt() {
    place("eu-1", "a", "b");
    Map<String, Double> seconds = Map.of("a", 0.050, "b", 0.001);
    agent.roundTrips = member -> node -> seconds.getOrDefault(node, Double.NaN);
    assertThat(chosen("db?near=_agent")).containsExactly("b");
  }

  @Test
  void an_unknown_service_has_no_instances_and_invalid_parameters_are_rejected() {
    assertThat(chosen("unknown")).isEmpty();
    assertThat(ask("").status()).isEqualTo(400);
    assertThat(ask("web?max=0").body().utf8()).contains("?max").contains("\"0\"");
    assertThat(ask("web?near=_agent&zone=eu-1").status()).isEqualTo(400);
  }

  @Test
  @Promise("B1")
  void choose_and_passing_skip_a_confirmed_suspect_unless_it_is_the_last_that_matches() {
    place("eu-1", "a", "b");
    catalog.instance(at("eu-1", "b"), SuspicionLevel.SUSPECTED);
    assertThat(chosen("db")).containsExactlyInAnyOrder("a", "b");
    assertThat(listed("db?passing")).containsExactly("a", "b");

    catalog.instance(at("eu-1", "b"), SuspicionLevel.CONFIRMED);
    assertThat(chosen("db")).containsExactly("a");
    assertThat(listed("db?passing")).containsExactly("a");
    assertThat(listed("db?passing&filter=Service.ID==b")).containsExactly("b");
    assertThat(listed("db")).containsExactly("a", "b");

    catalog.instance(at("eu-1", "a"), SuspicionLevel.CONFIRMED);
    assertThat(chosen("db")).containsExactlyInAnyOrder("a", "b");
    assertThat(listed("db?passing")).containsExactly("a", "b");
  }

  private List<String> listed(String nameAndQuery) {
    String body = agent.get("/v1/health/service/" + nameAndQuery).body().utf8();
    return JsonParser.parseString(body).getAsJsonArray().asList().stream()
        .map(entry -> entry.getAsJsonObject().getAsJsonObject("Service").get("ID").getAsString())
        .toList();
  }

  private void place(String zone, String... nodes) {
    for (String node : nodes) {
      catalog.node(NodeEntry.builder(node, "10.0.1.1", "dc1").build());
      catalog.instance(at(zone, node).build());
    }
  }

  private static InstanceBuilder at(String zone, String node) {
    return InstanceBuilder.of("db").id(node).node(node).zone(zone).port(5432);
  }

  private List<String> chosen(String nameAndQuery) {
    HttpReply reply = ask(nameAndQuery);
    assertThat(reply.status()).as(reply.body().utf8()).isEqualTo(200);
    List<String> ids = new ArrayList<>();
    for (JsonElement each : JsonParser.parseString(reply.body().utf8()).getAsJsonArray()) {
      ids.add(each.getAsJsonObject().get("ID").getAsString());
    }
    return ids;
  }

  private HttpReply ask(String nameAndQuery) {
    return agent.get("/v1/paceline/choose/" + nameAndQuery);
  }
}
