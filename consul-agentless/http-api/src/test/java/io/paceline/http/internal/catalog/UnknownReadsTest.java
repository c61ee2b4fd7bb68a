package io.paceline.http.internal.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.blocking.QueryIndexes;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.Promise;
import io.paceline.testing.fakes.FakeSource;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reads while the catalog is stale or unknown. */
class UnknownReadsTest {
  private static final Freshness UNKNOWN =
      FreshnessCause.UNAVAILABLE.unknown("no seed has answered");
  private static final Freshness STALE =
      FreshnessCause.UNAVAILABLE.stale(
          System.nanoTime() - Duration.ofHours(1).toNanos(), "Consul is unreachable");

  private final FakeSource catalog =
      new FakeSource()
          .node(NodeEntry.builder("n1", "10.0.0.1", "dc1").build())
          .instance(InstanceBuilder.of("web").node("n1").port(80).build());
  private final TestAgent agent = new TestAgent("self", node -> catalog.serviceCatalog());

  @AfterEach
  void close() {
    agent.close();
  }

  private HttpReply get(String path) {
    return agent.get("/v1/" + path);
  }

  private CompletableFuture<HttpReply> hold(String path) {
    String index = get(path).headers().get(QueryIndexes.HEADER);
    return agent.send("GET", "/v1/" + path + "&index=" + index, "");
  }

  private static void assertFails(HttpReply reply, Freshness freshness) {
    assertThat(reply.status()).isEqualTo(500);
    assertThat(reply.body().utf8()).contains(freshness.reason());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health/service/db",
        "health/service/db?passing",
        "health/service/web?tag=v2",
        "health/service/web?filter=Service.Port==1",
        "health/checks/db",
        "health/node/n2",
        "health/state/critical",
        "catalog/service/db",
        "catalog/nodes?node-meta=rack:1",
        "catalog/services?node-meta=rack:1",
        "catalog/node/n2",
        "catalog/node-services/n2",
        "paceline/choose/db",
        "paceline/services?service=web&service=db"
      })
  @Promise("F1")
  void only_a_current_catalog_gives_negative_answers(String path) {
    for (Freshness freshness : new Freshness[] {UNKNOWN, STALE}) {
      catalog.freshness(Freshness.CURRENT);
      assertThat(get(path).status()).isEqualTo(200);
      catalog.freshness(freshness);
      assertFails(get(path), freshness);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "catalog/services",
        "catalog/nodes",
        "catalog/node/n1",
        "catalog/datacenters",
        "paceline/services"
      })
  void list_is_served_while_it_is_stale_but_not_while_it_is_incomplete(String path) {
    HttpReply current = get(path);
    catalog.freshness(UNKNOWN);
    assertFails(get(path), UNKNOWN);
    catalog.freshness(STALE);
    assertThat(get(path).body()).isEqualTo(current.body());
  }

  @ParameterizedTest
  @ValueSource(strings = {"catalog/services", "catalog/nodes", "health/state/any"})
  void catalog_that_is_loading_from_peers_is_listed_only_for_stale_reads(String path) {
    Freshness alone = FreshnessCause.LOADING.partial(0, "no seed has answered");
    CheckReport check = CheckReport.builder("http", HealthStatus.PASSING).build();
    catalog.instance(
        InstanceBuilder.of("web").node("n1").port(80).checkReports(List.of(check)).build());
    catalog.freshness(alone);

    assertThat(get(path + "?stale").headers()).containsEntry("X-Paceline-Stale", "true");
    assertThat(get(path + "?max_stale=0s").status()).isEqualTo(200);
    assertFails(get(path), alone);
    assertThat(get("health/service/web").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"catalog/services", "catalog/nodes", "health/state/any"})
  @Promise("F4")
  void isolated_member_that_has_lost_a_service_lists_its_catalog_only_for_stale_reads(String path) {
    Freshness cutOff = FreshnessCause.UNAVAILABLE.partial(0, "n2 has stopped responding");

    assertFails(get(path, Freshness.CURRENT, cutOff), cutOff);
    HttpReply stale = get(path + "?stale", Freshness.CURRENT, cutOff);
    assertThat(stale.status()).isEqualTo(200);
    assertThat(stale.headers()).containsEntry("X-Paceline-Stale", "true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"catalog/services", "catalog/nodes", "health/state/any", "paceline/services"})
  @Promise("F4")
  void failed_peer_does_not_affect_a_listing(String path) {
    Freshness failed = FreshnessCause.PEER.partial(0, "n2 has stopped responding");

    assertThat(get(path, Freshness.CURRENT, failed).headers())
        .containsEntry("X-Consul-Knownleader", "true");
  }

  @Test
  void pacelines_own_listing_is_stale_while_an_isolated_member_has_lost_a_service() {
    Freshness cutOff = FreshnessCause.UNAVAILABLE.partial(0, "n2 has stopped responding");

    assertThat(get("paceline/services", Freshness.CURRENT, cutOff).headers())
        .containsEntry("X-Paceline-Stale", "true");
    assertThat(get("paceline/health", Freshness.CURRENT, cutOff).headers())
        .as("this listing marks the service itself")
        .doesNotContainKey("X-Paceline-Stale");
  }

  @Test
  void health_listing_includes_a_service_whose_state_is_unknown() {
    assertThat(get("paceline/health", Freshness.CURRENT, UNKNOWN).body().utf8())
        .contains("{\"Service\":{\"Service\":\"db\"}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"catalog/services?consistent", "health/state/any?consistent"})
  void lists_of_all_services_are_not_current_while_one_exceeds_a_limit(String path) {
    Freshness limited = FreshnessCause.LIMIT.partial(0, "no room");
    assertFails(get(path, Freshness.CURRENT, limited), limited);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health/service/db?passing",
        "health/service/db?consistent",
        "health/checks/db",
        "catalog/service/db"
      })
  @Promise("F4")
  void consuls_endpoints_list_a_failed_peers_service_as_empty_unless_this_member_is_at_fault(
      String path) {
    Freshness failed = FreshnessCause.PEER.partial(0, "n2 has stopped responding");
    Freshness cutOff = FreshnessCause.UNAVAILABLE.partial(0, "n2 has stopped responding");
    Freshness loading = FreshnessCause.LOADING.partial(1, "loading the catalog from peers");

    HttpReply reply = get(path, Freshness.CURRENT, failed);
    assertThat(reply.body().utf8().strip()).isEqualTo("[]");
    assertThat(reply.headers()).containsEntry("X-Consul-Knownleader", "true");

    assertFails(get(path, Freshness.CURRENT, cutOff), cutOff);
    assertFails(get(path, loading, failed), loading);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"paceline/health/db", "paceline/choose/db", "paceline/services?service=db"})
  void pacelines_own_endpoints_report_a_failed_peers_service_as_unknown(String path) {
    Freshness failed = FreshnessCause.PEER.partial(0, "n2 has stopped responding");
    assertFails(get(path, Freshness.CURRENT, failed), failed);
  }

  /** Reads from an agent whose catalog and whose empty {@code db} service have this freshness. */
  private static HttpReply get(String path, Freshness ofCatalog, Freshness ofDb) {
    SnapshotBuilder builder = new SnapshotBuilder();
    CheckReport check = CheckReport.builder("http", HealthStatus.PASSING).build();
    NodeEntry n1 = NodeEntry.builder("n1", "10.0.0.1", "dc1").build();
    builder.putNode(n1);
    builder.put(
        ServiceEntry.of(
            InstanceBuilder.of("web").node("n1").port(80).checkReports(List.of(check)).build(),
            n1));
    builder.freshness(ofCatalog);
    builder.freshness("db", ofDb);
    MemorySource source = new MemorySource();
    source.publish(builder.snapshot());
    try (DefaultServiceCatalog serviceCatalog = DefaultServiceCatalog.open(source);
        TestAgent agent = new TestAgent("self", node -> serviceCatalog)) {
      return agent.get("/v1/" + path);
    }
  }

  @Test
  void known_instances_are_served_and_marked_with_their_age() {
    assertThat(get("health/service/web").headers())
        .containsEntry("X-Consul-Knownleader", "true")
        .containsEntry("X-Consul-Lastcontact", "0")
        .doesNotContainKey("X-Paceline-Stale");
    for (Freshness freshness : new Freshness[] {UNKNOWN, STALE}) {
      catalog.freshness(freshness);
      // Prime the cache to verify that the age is not cached with the response.
      get("health/service/web");
      long age = freshness.age().toMillis();
      HttpReply reply = get("health/service/web");
      assertThat(reply.body().utf8()).contains("10.0.0.1");
      assertThat(reply.headers())
          .containsEntry("X-Consul-Knownleader", "false")
          .containsEntry("X-Paceline-Stale", "true");
      assertThat(Long.parseLong(reply.headers().get("X-Consul-Lastcontact")))
          .isBetween(age, freshness.age().toMillis());
      assertThat(get("status/leader").body().utf8().strip()).isEqualTo("\"\"");
    }
  }

  @Test
  void client_can_refuse_stale_data() {
    assertThat(get("health/service/web?consistent").status()).isEqualTo(200);
    catalog.freshness(STALE);
    assertThat(get("health/service/web?max_stale=2h").status()).isEqualTo(200);
    assertThat(get("health/service/web?max_stale=soon").status()).isEqualTo(400);
    assertFails(get("health/service/web?max_stale=1m"), STALE);
    assertFails(get("health/service/web?consistent"), STALE);
  }

  @Test
  void held_query_fails_only_when_its_read_would() {
    CompletableFuture<HttpReply> known = hold("health/service/web?stale");
    CompletableFuture<HttpReply> consistent = hold("health/service/web?consistent");
    CompletableFuture<HttpReply> absent = hold("health/service/db?stale");

    catalog.freshness(STALE);
    assertThat(known.join().status()).isEqualTo(200);
    assertFails(consistent.join(), STALE);
    assertFails(absent.join(), STALE);
    CompletableFuture<HttpReply> nodes = hold("catalog/nodes?stale");
    CompletableFuture<HttpReply> stale = hold("health/service/web?stale");
    catalog.freshness(UNKNOWN);
    assertFails(nodes.join(), UNKNOWN);
    catalog.instance(InstanceBuilder.of("web").node("n1").port(81).build());
    assertThat(stale.join().body().utf8()).contains("\"Port\":81");
  }

  @Test
  void held_query_returns_when_its_content_becomes_stale_and_when_it_is_current_again() {
    CompletableFuture<HttpReply> current = hold("health/service/web?stale");
    catalog.freshness(STALE);
    assertThat(current.join().headers()).containsKey("X-Paceline-Stale");

    CompletableFuture<HttpReply> stale = hold("health/service/web?stale");
    catalog.freshness(Freshness.CURRENT);
    assertThat(stale.join().headers()).doesNotContainKey("X-Paceline-Stale");
  }

  @ParameterizedTest
  @ValueSource(strings = {"health/service/db", "health/service/db?passing", "catalog/services"})
  void read_waits_for_a_catalog_that_is_about_to_arrive(String path) {
    catalog.freshness(UNKNOWN).pending(true);
    CompletableFuture<HttpReply> first = agent.send("GET", "/v1/" + path, "");

    catalog
        .instance(InstanceBuilder.of("db").port(0).node("n1").build())
        .freshness(Freshness.CURRENT);
    catalog.pending(false);
    assertThat(first.join().body().utf8()).contains("\"db\"");
  }

  @Test
  void cached_response_that_is_not_read_again_retains_no_view() {
    get("health/service/web");
    get("catalog/service/web");
    var view = new WeakReference<>(catalog.snapshot().service("web"));

    catalog.instance(InstanceBuilder.of("web").node("n1").port(81).build());
    await()
        .until(
            () -> {
              System.gc();
              return view.refersTo(null);
            });
  }
}
