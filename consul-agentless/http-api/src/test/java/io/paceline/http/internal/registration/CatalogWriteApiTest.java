package io.paceline.http.internal.registration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.http.internal.TestAgent;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.testing.Promise;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CatalogWriteApiTest {
  private static final String ID = "e0155642-135d-4739-9853-a1ee6c9f945b";
  private static final String NODE =
      "'Node': 'rds', 'Address': '10.0.0.9', 'NodeMeta': {'rack': 'r1'}";

  @AutoClose private final TestAgent agent = new TestAgent("a");

  private HttpReply call(String method, String uri, String body) {
    return agent.send(method, uri, body).join();
  }

  private int register(String body) {
    return call("PUT", "/v1/catalog/register", "{" + body + "}").status();
  }

  private int deregister(String body) {
    return call("PUT", "/v1/catalog/deregister", "{" + body + "}").status();
  }

  private JsonArray get(String uri) {
    return JsonParser.parseString(call("GET", uri, "").body().utf8()).getAsJsonArray();
  }

  private List<String> shown(String service) {
    return get("/v1/catalog/service/" + service).asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(each -> text(each, "Node") + "/" + text(each, "ServiceID"))
        .toList();
  }

  private static String text(JsonObject object, String name) {
    return object.get(name).getAsString();
  }

  @Test
  void concurrent_registrations_of_a_new_external_node_all_succeed() {
    IntStream statuses =
        IntStream.range(0, 200)
            .parallel()
            .map(i -> register("'Node': 'n" + i % 50 + "', 'Address': '10.0.0.8'"));
    assertThat(statuses.toArray()).containsOnly(200);
  }

  @Test
  void an_external_node_is_registered_separately_from_the_agents_services() {
    assertThat(register(NODE + ", 'Service': {'Service': 'db', 'Port': 5432}")).isEqualTo(200);
    assertThat(register(NODE + ", 'Service': {'Service': 'db', 'ID': 'db2', 'Port': 5433}"))
        .isEqualTo(200);
    assertThat(register("'Node': 'x', 'Address': '10.0.0.8', 'Service': {'Service': 'db'}"))
        .isEqualTo(200);
    assertThat(shown("db")).containsExactly("rds/db", "rds/db2", "x/db");
    JsonObject node = get("/v1/catalog/nodes?node-meta=rack:r1").get(0).getAsJsonObject();
    assertThat(text(node, "Node")).isEqualTo("rds");
    assertThat(text(node, "Address")).isEqualTo("10.0.0.9");
    assertThat(call("GET", "/v1/agent/services", "").body().utf8()).isEqualTo("{}");
  }

  @Test
  void external_check_results_determine_health() {
    String failing = "'Check': {'CheckID': 'ping', 'Name': 'ping', 'Status': 'critical'}";
    String passing =
        "'Checks': [{'Name': 'sql', 'ServiceID': 'db', 'Status': 'passing', 'Output': 'ok'}]";
    register(NODE + ", 'Service': {'Service': 'db'}, " + passing);
    assertThat(get("/v1/health/service/db?passing")).hasSize(1);
    assertThat(register(NODE + ", " + failing)).isEqualTo(200);
    assertThat(get("/v1/health/service/db?passing")).isEmpty();
    register(NODE + ", 'Service': {'Service': 'db2'}");
    assertThat(get("/v1/health/service/db2?passing")).as("the node's check").isEmpty();
    assertThat(deregister("'Node': 'rds', 'CheckID': 'ping'")).isEqualTo(200);
    assertThat(get("/v1/health/service/db?passing")).hasSize(1);
    assertThat(get("/v1/health/checks/db")).hasSize(1);
  }

  @Test
  void a_change_of_the_node_reaches_all_of_its_services_unless_it_is_to_be_skipped() {
    register(NODE + ", 'Service': {'Service': 'db'}");
    register("'Node': 'rds', 'Address': '10.0.0.7', 'Service': {'Service': 'log'}");
    assertThat(text(get("/v1/catalog/service/db").get(0).getAsJsonObject(), "Address"))
        .isEqualTo("10.0.0.7");
    String skipped = "'Node': 'rds', 'SkipNodeUpdate': true, 'Service': {'Service': 'web'}";
    assertThat(register(skipped)).isEqualTo(200);
    assertThat(text(get("/v1/catalog/service/web").get(0).getAsJsonObject(), "Address"))
        .isEqualTo("10.0.0.7");
  }

  @Test
  void services_are_deregistered_singly_or_with_their_node() {
    register(NODE + ", 'Service': {'Service': 'db'}");
    register(NODE + ", 'Service': {'Service': 'log'}");
    assertThat(deregister("'Node': 'rds', 'ServiceID': 'db'")).isEqualTo(200);
    assertThat(shown("db")).isEmpty();
    assertThat(shown("log")).containsExactly("rds/log");
    assertThat(deregister("'Node': 'rds'")).isEqualTo(200);
    assertThat(shown("log")).isEmpty();
    assertThat(deregister("'Node': 'rds'")).as("what is not there").isEqualTo(200);
  }

  @Test
  @Promise("T4")
  void a_write_to_another_agents_node_is_rejected_with_the_reason() {
    String service = ", 'Address': '10.0.0.1', 'Service': {'Service': 'db'}";
    try (TestAgent peer = new TestAgent("b")) {
      peer.send("PUT", "/v1/catalog/register", "{'Node': 'theirs'" + service + "}").join();
      agent.join(peer);
      assertThat(register("'Node': 'b'" + service)).isEqualTo(409);
      assertThat(register("'Node': 'theirs'" + service)).isEqualTo(409);
      assertThat(deregister("'Node': 'theirs'")).isEqualTo(409);
    }
  }

  @Test
  void a_registration_that_cannot_be_represented_is_rejected() {
    assertThat(register(NODE + ", 'Check': {'Name': 'c', 'ServiceID': 'unknown'}")).isEqualTo(500);
    assertThat(deregister("'Node': 'rds', 'Datacenter': 'dc9'")).isEqualTo(500);
    assertThat(register(NODE + ", 'Service': {'Service': 'db', 'Connect': {'Native': true}}"))
        .isEqualTo(501);
    assertThat(register("'Node': 'rds', 'Service': {'Service': 'db'}")).isEqualTo(500);
    assertThat(register(NODE + ", 'Datacenter': 'dc9', 'Service': {'Service': 'db'}"))
        .isEqualTo(500);
    assertThat(register(NODE + ", 'Service': {'Service': 'db'}, 'Zork': 1")).isEqualTo(400);
    assertThat(register(NODE + ", 'Service': {'Service': 'db', 'Check': {'TTL': '1s'}}"))
        .isEqualTo(400);
    assertThat(agent.registry().registrations()).isEmpty();
  }

  @Test
  void a_node_and_its_checks_exist_before_its_first_service_and_after_its_last() {
    assertThat(register(NODE + ", 'Check': {'Name': 'ping', 'Status': ''}")).isEqualTo(200);
    assertThat(get("/v1/health/state/critical")).hasSize(1);
    register("'node': 'RDS', 'skipnodeupdate': true, 'service': {'service': 'db'}");
    assertThat(shown("db")).containsExactly("rds/db");
    assertThat(get("/v1/health/service/db?passing")).isEmpty();
    deregister("'node': 'rds', 'serviceid': 'db'");
    assertThat(get("/v1/health/node/rds")).hasSize(1);
    deregister("'Node': 'rds'");
    assertThat(get("/v1/catalog/nodes")).hasSize(1);
  }

  @Test
  void failing_checks_are_listed_once_each_in_the_order_of_their_nodes() {
    String failingService =
        ", 'Service': {'Service': 'db'}, 'Check': {'Name': 'sql', 'ServiceID': 'db'}";
    register("'Node': 'Z', 'Address': '::1', 'Check': {'Name': 'ping'}");
    register("'Node': 'Z', 'Address': '::1'" + failingService);
    register("'Node': 'm', 'Address': '::1'" + failingService);
    register("'Node': 'b', 'Address': '::1', 'Check': {'Name': 'ping', 'Status': 'passing'}");
    register("'Node': 'a', 'Check': {'Name': 'disk'}");

    assertThat(get("/v1/health/state/critical"))
        .extracting(check -> check.getAsJsonObject().get("Node").getAsString())
        .containsExactly("a", "m", "Z", "Z");
    assertThat(get("/v1/health/state/critical"))
        .isEqualTo(get("/v1/health/state/any?filter=Status==critical"));
  }

  @Test
  void accepts_a_service_and_its_checks_in_the_form_in_which_they_are_read() {
    register(
        NODE
            + ", 'Service': {'Service': 'db', 'Weights': {'Passing': 0, 'Warning': 0}}, 'Check': {'Name': 'ping'}");
    JsonObject read = get("/v1/health/service/db").get(0).getAsJsonObject();
    assertThat(
            register(
                NODE + ", 'Service': " + read.get("Service") + ", 'Checks': " + read.get("Checks")))
        .isEqualTo(200);
    assertThat(get("/v1/health/service/db")).containsExactly(read);
  }

  @Test
  void the_local_node_takes_results_for_itself_and_its_services() {
    register(
        "'Node': 'a', 'Service': {'Service': 'db'}, 'Check': {'Name': 'sql', 'ServiceID': 'db'}");
    register("'Node': 'a', 'Service': {'Service': 'db'}, 'Check': {'Name': 'disk'}");
    assertThat(get("/v1/health/state/critical")).hasSize(2);
    deregister("'Node': 'a', 'CheckID': 'sql'");
    deregister("'Node': 'a', 'CheckID': 'disk'");
    assertThat(get("/v1/health/service/db?passing")).hasSize(1);
  }

  @Test
  void a_slash_in_a_name_cannot_replace_the_record_of_another_node() {
    register(NODE + ", 'Service': {'Service': 'db', 'ID': 'x/db'}");
    assertThat(register("'Node': 'rds/x', 'Address': '::1', 'Service': {'Service': 'db'}"))
        .isEqualTo(409);
  }

  @Test
  void a_peer_shows_a_nodes_id_and_a_checks_definition() {
    String definition = "{'tcp': 'rds:1', 'Interval': 90000000000, 'Timeout': '0s', 'HTTP': ''}";
    register(
        NODE + ", 'ID': '%s', 'Check': {'Name': 'c', 'Definition': %s}".formatted(ID, definition));
    try (TestAgent peer = new TestAgent("b")) {
      peer.join(agent);
      assertThat(peer.get("/v1/catalog/node/rds").body().utf8()).contains(ID);
      assertThat(peer.get("/v1/health/node/rds").body().utf8())
          .contains("{\"TCP\":\"rds:1\",\"Interval\":\"1m30s\"}");
    }
  }

  @Test
  @Promise("T8")
  void the_secrets_of_a_definition_are_neither_stored_nor_shown() {
    String definition =
        "{'HTTP': 'http://u:secret@rds/up', 'header': {'A': ['secret']}, 'Body': 'secret'}";
    register(NODE + ", 'Check': {'Name': 'c', 'Definition': " + definition + "}");
    assertThat(agent.registry().registrations().get(0).check("c").orElseThrow().definition())
        .contains("{\"HTTP\":\"http://rds/up\"}");
  }

  @Test
  void an_invalid_id_or_definition_is_rejected() {
    assertThat(register(NODE + ", 'ID': 'rds'")).isEqualTo(500);
    for (String field : List.of("'TCP': 1", "'Header': {'a': 'b'}", "'Timeout': '999999999h'")) {
      assertThat(register(NODE + ", 'Check': {'Name': 'c', 'Definition': {" + field + "}}"))
          .isEqualTo(400);
    }
    assertThat(agent.registry().registrations()).isEmpty();
  }

  @Test
  void a_malformed_definition_in_a_record_is_not_shown() {
    CheckReport check = CheckReport.builder("c", HealthStatus.PASSING).definition("{}},{").build();
    agent
        .registry()
        .registerAsync(InstanceBuilder.of("db").port(0).putCheckReport(check).build())
        .join();
    assertThat(get("/v1/health/checks/db"))
        .singleElement()
        .asString()
        .contains("\"Definition\":{}");
  }

  @Test
  void a_known_id_under_a_new_name_replaces_the_old_node() {
    String rest = ", 'ID': '" + ID + "', 'Service': {'Service': 'db'}";
    register(NODE + rest);
    register("'Node': 'new', 'Address': '10.0.0.9'" + rest);
    assertThat(shown("db")).containsExactly("new/db");
  }
}
