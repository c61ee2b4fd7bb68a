package io.paceline.http.internal.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.catalog.HealthStatus;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests service and check registration through {@code /v1/agent/} on real nodes. */
class AgentRegistrationTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final TestAgent agent = new TestAgent("a");

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void a_report_is_visible_when_it_returns() {
    put(agent, "service/register", "{'Name':'web','Check':{'CheckID':'c','TTL':'1h'}}");
    for (int i = 0; i < 60; i++) {
      String status = HealthStatus.values()[i / 2 % 3].text();
      put(agent, "check/update/c", "{'Status':'" + status + "','Output':'run " + i + "'}");
      assertThat(check("c")).isEqualTo(status + ": run " + i);
      for (String path : List.of("checks/web", "service/WEB", "node/a", "state/" + status)) {
        assertThat(agent.get("/v1/health/" + path).body().utf8()).contains(status, "run " + i);
      }
    }
  }

  @Test
  void a_service_shows_the_newest_output_of_a_node_check() {
    put(agent, "service/register", "{'Name':'web'}");
    put(agent, "check/register", "{'Name':'disk','TTL':'1h'}");
    for (String output : List.of("first", "second")) {
      put(agent, "check/pass/disk?note=" + output, "");
      assertThat(agent.get("/v1/health/service/web").body().utf8()).contains(output);
    }
  }

  @Test
  void a_check_that_is_registered_again_keeps_its_result() {
    put(agent, "check/register", "{'Name':'c','TTL':'1h'}");
    put(agent, "check/pass/c?note=fine", "");
    put(agent, "check/register", "{'Name':'c','TTL':'2h','Token':'secret'}");
    assertThat(check("c")).isEqualTo("passing: fine");
  }

  @Test
  void maintenance_is_a_status_of_its_own() {
    put(agent, "service/register", "{'Name':'web'}");
    for (String path : List.of("service/maintenance/web", "maintenance")) {
      put(agent, path + "?enable=true", "");
      assertThat(health("id/web")).isEqualTo(health("name/web")).isEqualTo("503 maintenance");
      put(agent, path + "?enable=false", "");
      assertThat(health("id/web")).isEqualTo("200 passing");
    }
    assertThat(health("id/db")).isEqualTo("404 ServiceId db not found");
  }

  @Test
  void a_peer_shows_tagged_addresses_and_30_kb_of_tags() {
    String tag = "x".repeat(30_000);
    put(
        agent,
        "service/register",
        """
        {'Name':'web','Kind':'typical','Token':'secret','EnableTagOverride':true,'Tags':['%s'],
         'Connect':{'Native':false},'Locality':{'Region':'eu','Zone':'eu-1a'},
         'TaggedAddresses':{'wan':{'address':'198.18.0.1','port':80}}}\
        """
            .formatted(tag));
    try (TestAgent peer = new TestAgent("b")) {
      peer.join(agent);
      String shown =
          await()
              .until(
                  () -> peer.get("/v1/catalog/service/web").body().utf8(),
                  body -> body.contains(tag));
      assertThat(shown.replace('"', '\''))
          .contains("'ServiceTaggedAddresses':{'wan':{'Address':'198.18.0.1','Port':80}}")
          .contains("'ServiceEnableTagOverride':true", "'ServiceZone':'eu-1a'")
          .doesNotContain("secret");
    }
  }

  @Test
  void an_alias_follows_a_local_service_and_does_not_count_itself() {
    put(agent, "check/register", "{'Name':'alias','AliasService':'db'}");
    awaitCheck("alias", "critical: Service db could not be found on node a");
    put(agent, "service/register", "{'Name':'db'}");
    awaitCheck("alias", "passing: All checks passing.");
    put(agent, "check/register", "{'Name':'up','ServiceID':'db','TTL':'1h'}");
    put(agent, "check/warn/up?note=slow", "");
    awaitCheck("alias", "warning: Aliased check \"up\" failing: slow");
  }

  @Test
  void an_alias_follows_a_peer_and_its_service() {
    put(agent, "check/register", "{'Name':'node','AliasNode':'b'}");
    put(agent, "check/register", "{'Name':'db','AliasNode':'b','AliasService':'db'}");
    try (TestAgent peer = new TestAgent("b")) {
      put(peer, "service/register", "{'Name':'db','Check':{'Name':'up','TTL':'1h'}}");
      peer.join(agent);
      awaitCheck("db", "critical: Aliased check \"up\" failing: ");
      awaitCheck("node", "passing: All checks passing.");
      put(peer, "check/pass/service:db", "");
      awaitCheck("db", "passing: All checks passing.");

      put(peer, "service/deregister/db", "");
      put(peer, "maintenance?enable=true", "");
      awaitCheck("node", "critical: Aliased check \"Node Maintenance Mode\" failing: ");

      peer.node.leave().join();
      awaitCheck("node", "critical: Node b could not be found");
    }
  }

  @Test
  void the_node_and_each_service_keep_their_first_reason_for_maintenance() {
    put(agent, "service/register", "{'Name':'web'}");
    put(agent, "maintenance?enable=true&reason=new+kernel", "");
    put(agent, "service/maintenance/web?enable=true&reason=new+schema", "");
    put(agent, "maintenance?enable=true&reason=nightly", "");
    put(agent, "service/maintenance/web?enable=true&reason=nightly", "");

    assertThat(agent.get("/v1/agent/checks").body().utf8())
        .contains("new kernel", "new schema")
        .doesNotContain("nightly");
  }

  @Test
  void maintenance_ends_when_its_check_is_deregistered() {
    put(agent, "service/register", "{'Name':'web'}");
    put(agent, "maintenance?enable=true", "");
    put(agent, "check/deregister/_node_maintenance", "");
    assertThat(health("id/web")).isEqualTo("200 passing");
  }

  @Test
  void a_check_of_a_node_without_services_wakes_a_blocking_query() {
    put(agent, "check/register", "{'Name':'disk','TTL':'1h'}");
    String index = agent.get("/v1/health/node/a").headers().get("X-Consul-Index");
    var blocked = agent.send("GET", "/v1/health/node/a?wait=10m&index=" + index, "");
    assertThat(blocked).isNotDone();
    put(agent, "check/warn/disk", "");
    assertThat(blocked).succeedsWithin(TIMEOUT);
    assertThat(blocked.join().body().utf8()).contains("warning");
  }

  @Test
  void a_request_that_fails_changes_nothing_and_gives_the_reason() {
    put(agent, "service/register", "{'Name':'web','Check':{'CheckID':'c','TTL':'1h'}}");
    List<Object> before = state();
    String huge = "x".repeat(33_000);
    rejected("agent/service/register", "{'Name':'web','Tags':['" + huge + "']}", "at most 32768");
    rejected(
        "agent/service/register", "{'Name':'db','Check':{'ID':'c','TTL':'1s'}}", "already used");
    rejected("agent/check/register", "{'Name':'n','TTL':'2000000h'}", "150 years");
    rejected("agent/service/register", "{'Name':'web','Address':'db/admin?x='}", "host name");
    rejected(
        "catalog/register",
        "{'Node':'n','Address':'db/x','Service':{'Service':'db'}}",
        "host name");
    rejected("agent/check/update/c", "{'Output':'no status'}", "Invalid check status");
    rejected("agent/maintenance?enable=true&reason=" + huge, "", "at most 32768");
    rejected("paceline/tags", "{'Set':{'a':'b','c':'" + "x".repeat(600) + "'}}", "512");
    assertThat(state()).isEqualTo(before);
  }

  private List<Object> state() {
    return List.of(
        agent.registry().registrations(),
        agent.registry().nodeChecks(),
        agent.node.catalog().snapshot().version(),
        agent.node.localSerfMember());
  }

  private void rejected(String path, String body, String reason) {
    HttpReply reply = agent.send("PUT", "/v1/" + path, body).join();
    assertThat(reply.body().utf8()).contains(reason);
    assertThat(reply.status()).isEqualTo(400);
  }

  private void awaitCheck(String id, String expected) {
    await().untilAsserted(() -> assertThat(check(id)).isEqualTo(expected));
  }

  private String check(String id) {
    JsonObject check =
        JsonParser.parseString(agent.get("/v1/agent/checks").body().utf8())
            .getAsJsonObject()
            .getAsJsonObject(id);
    return check.get("Status").getAsString() + ": " + check.get("Output").getAsString();
  }

  private String health(String path) {
    HttpReply reply = agent.get("/v1/agent/health/service/" + path + "?format=text");
    return reply.status() + " " + reply.body().utf8();
  }

  private static void put(TestAgent to, String path, String body) {
    HttpReply reply = to.send("PUT", "/v1/agent/" + path, body).join();
    assertThat(reply.status()).as(reply.body().utf8()).isEqualTo(200);
  }
}
