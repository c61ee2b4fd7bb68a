package io.paceline.http.catalog;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.testing.fakes.FakeDatacenters.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.http.TestAgent;
import io.paceline.http.blocking.QueryIndexes;
import io.paceline.http.routing.HttpReply;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeDatacenters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests HTTP reads across linked datacenters. */
@Timeout(60)
class LinkedReadsTest {
  private final FakeDatacenters world = new FakeDatacenters();
  private final TestAgent agent = new TestAgent("n", node -> world.catalog);

  @AfterEach
  void stop() {
    world.catalog.close();
    agent.close();
  }

  private String get(String path) {
    return agent.get("/v1/" + path).body().utf8();
  }

  @ParameterizedTest
  @ValueSource(strings = {"health/service/web?passing", "paceline/choose/web?max=9"})
  @Promise("X9")
  void read_for_usable_instances_fails_over_unless_it_names_a_datacenter(String path) {
    world
        .put("dc1", web(PASSING))
        .put("dc2", web(PASSING))
        .put("dc3", web(PASSING).tags(List.of("v2")));
    assertThat(get(path)).contains("10.0.0.1").doesNotContain("10.0.0.2");
    assertThat(get(path + "&tag=v2")).contains("10.0.0.3");

    world.put("dc1", web(CRITICAL));
    assertThat(get(path)).contains("\"Datacenter\":\"dc2\"").doesNotContain("10.0.0.1", "10.0.0.3");
    assertThat(get(path + "&dc=dc1").strip()).isEqualTo("[]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health/service/web",
        "catalog/service/web",
        "catalog/nodes",
        "catalog/node/n",
        "paceline/services"
      })
  void listing_shows_one_datacenter_and_waits_for_its_import(String path) {
    CompletableFuture<Void> imported = world.linkSlowly("dc2");
    CompletableFuture<HttpReply> first = agent.send("GET", "/v1/" + path + "?dc=DC2", "");
    world.put("dc2", web(PASSING));
    imported.complete(null);

    assertThat(first.join().body().utf8()).contains("10.0.0.2");
    assertThat(first.join().headers()).doesNotContainKey("X-Paceline-Stale");
    assertThat(world.imported).containsExactly(path.endsWith("web") ? "web" : FakeDatacenters.ALL);
    assertThat(get(path)).doesNotContain("10.0.0.2");
    world.cut("dc2");
    assertThat(agent.get("/v1/" + path + "?dc=DC2").headers())
        .containsEntry("X-Paceline-Stale", "true");
    world.unlink("dc2");
    assertThat(get(path + "?dc=DC2")).contains("No path to datacenter");
  }

  @Test
  @Promise("X4")
  void list_of_services_comes_from_the_directory_unless_it_selects_by_instance() {
    world.put("dc2", web(PASSING).tags(List.of("v2")));

    assertThat(get("catalog/services?dc=dc2").strip()).isEqualTo("{\"web\":[\"v2\"]}");
    assertThat(world.imported).isEmpty();
    assertThat(get("paceline/services?dc=dc2&service=web")).contains("10.0.0.2");
    assertThat(world.imported).containsExactly("web");
    assertThat(get("catalog/services?dc=dc2&node-meta=rack:7").strip()).isEqualTo("{}");
  }

  @Test
  void local_response_does_not_wait_for_an_import() {
    world.put("dc1", web(PASSING)).linkSlowly("dc2");

    assertThat(get("health/service/web?passing")).contains("10.0.0.1");
    assertThat(world.imported).containsExactly("web");
  }

  @Test
  void remote_change_wakes_a_blocking_query() {
    world.put("dc2", web(PASSING)).put("dc3", web(PASSING));
    String path = "/v1/health/service/web?passing";
    String index = agent.get(path).headers().get(QueryIndexes.HEADER);
    CompletableFuture<HttpReply> held = agent.send("GET", path + "&index=" + index, "");
    assertThat(held).isNotDone();

    world.remove("dc2", "web");
    assertThat(held.join().body().utf8()).contains("10.0.0.3");
  }

  @Test
  void blocking_query_waits_for_an_import_that_begins_while_it_is_held() {
    world.linkSlowly("dc2").complete(null);
    String path = "/v1/catalog/service/web?dc=dc2";
    String index = agent.get(path).headers().get(QueryIndexes.HEADER);
    CompletableFuture<HttpReply> held = agent.send("GET", path + "&index=" + index, "");

    CompletableFuture<Void> imported = world.linkSlowly("dc2");
    world.freshness("dc2", Cause.UNAVAILABLE.unknown("waiting for the import"));
    await().until(() -> held.isDone() || imported.getNumberOfDependents() > 0);
    world.put("dc2", web(PASSING)).freshness("dc2", Freshness.CURRENT);
    imported.complete(null);

    assertThat(held.join().body().utf8()).contains("10.0.0.2");
  }

  @Test
  void remote_node_is_not_confused_with_a_member_of_the_same_name() {
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING));

    assertThat(get("catalog/datacenters").strip()).isEqualTo("[\"dc1\",\"dc2\"]");
    assertThat(get("health/node/n")).contains("serfHealth");
    assertThat(get("health/node/n?dc=dc2")).contains("web").doesNotContain("serfHealth");
    assertThat(get("coordinate/nodes?dc=dc2")).contains("No path to datacenter");
  }
}
