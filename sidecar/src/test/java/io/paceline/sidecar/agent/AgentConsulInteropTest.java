package io.paceline.sidecar.agent;

import static io.paceline.sidecar.cli.Agents.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.cli.Agents;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.Promise;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests agents that use both gossip and a real Consul server. One service is registered only in
 * Consul.
 */
@Interop
class AgentConsulInteropTest {

  private static ConsulProcess consul;

  @BeforeAll
  static void start() throws IOException {
    consul = ConsulProcess.startDev();
    consul.put(
        "/v1/catalog/register",
        "{\"Node\":\"ext\",\"Address\":\"10.9.9.9\",\"Service\":{\"Service\":\"legacy\",\"Port\":70}}");
  }

  @AfterAll
  static void stop() {
    if (consul != null) {
      consul.close();
    }
  }

  private static void register(Agent agent, String service, int port) throws Exception {
    put(agent, "service/register", "{'Name':'" + service + "','Port':" + port + "}");
  }

  private static String metrics(Agent agent) throws Exception {
    return get(agent, "/metrics");
  }

  /** Returns the HTTP API's view of a service. */
  private static String curl(Agent agent, String service) throws Exception {
    return get(agent, "/v1/health/service/" + service);
  }

  private static String get(Agent agent, String path) throws Exception {
    return Http.send("GET", "http://127.0.0.1:" + agent.httpAddress().getPort() + path, "").body();
  }

  private static String dig(Agent agent, String service) throws Exception {
    return dig(agent, "+short", service + ".service.consul", "SRV");
  }

  private static String dig(Agent agent, String format, String name, String type) throws Exception {
    Process process =
        new ProcessBuilder(
                RealProgram.DIG.path().toString(),
                "@127.0.0.1",
                "-p",
                Integer.toString(agent.dnsAddress().getPort()),
                format,
                name,
                type)
            .start();
    String answer = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    process.waitFor();
    return answer;
  }

  private static void awaitTrue(java.util.concurrent.Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(50)).until(condition);
  }

  @Test
  void dns_answers_from_gossip_alone_from_consul_alone_or_from_both() throws Exception {
    try (Agent both = Agents.start("both", "--consul " + consul.http())) {
      String join = "--join 127.0.0.1:" + both.gossipAddress().getPort();
      try (Agent gossip = Agents.start("gossip", join);
          Agent only =
              Agents.start("only", join + " --catalog-source consul --consul " + consul.http())) {
        register(gossip, "peer", 81); // this agent has no access to Consul
        register(both, "ours", 82);

        awaitTrue(() -> dig(both, "peer").contains(" 81 "));
        awaitTrue(() -> dig(both, "legacy").contains(" 70 "));
        awaitTrue(() -> dig(both, "ours").contains(" 82 "));
        assertThat(dig(both, "ours").lines()).as("in both catalogs, shown once").hasSize(1);

        awaitTrue(() -> dig(gossip, "ours").contains(" 82 "));
        assertThat(dig(gossip, "legacy")).isEmpty();

        assertThat(curl(both, "legacy")).contains("\"Port\":70");
        awaitTrue(() -> curl(gossip, "legacy").equals("[]"));
        assertThat(get(both, "/readyz")).isEqualTo("ready\n");
        assertThat(metrics(both)).contains("paceline_consul_following_all{node=\"both\"} 0.0");
        awaitTrue(() -> get(both, "/v1/paceline/services").contains("\"consul\""));
        assertThat(get(both, "/v1/paceline/services")).contains("legacy", "peer", "ours");

        awaitTrue(() -> dig(only, "legacy").contains(" 70 "));
        awaitTrue(() -> dig(only, "ours").contains(" 82 "));
        assertThat(dig(only, "peer")).isEmpty();
      }
    }
  }

  @Test
  void agent_whose_seed_is_gone_answers_for_consul() throws Exception {
    consul.put(
        "/v1/catalog/register",
        "{\"Node\":\"brief\",\"Address\":\"10.9.9.8\",\"Service\":{\"Service\":\"brief\"}}");
    try (Agent agent = Agents.start("orphan", "--join 127.0.0.1:1 --consul " + consul.http())) {
      awaitTrue(() -> get(agent, "/readyz").startsWith("ready, but stale"));
      awaitTrue(() -> get(agent, "/v1/catalog/services").contains("\"brief\""));
      assertThat(get(agent, "/v1/status/leader")).contains("127.0.0.1");

      consul.put("/v1/catalog/deregister", "{\"Node\":\"brief\"}");

      awaitTrue(() -> curl(agent, "brief?passing").equals("[]"));
      assertThat(dig(agent, "+comments", "brief.service.consul", "A")).contains("NXDOMAIN");
      assertThat(dig(agent, "+comments", "of-gossip.service.consul", "A")).contains("SERVFAIL");
    }
  }

  @Test
  @Promise("C1")
  void member_without_a_token_adds_an_instance_only_to_a_service_that_is_merged() throws Exception {
    consul.put(
        "/v1/catalog/register",
        "{\"Node\":\"ext\",\"Address\":\"10.9.9.9\",\"Service\":{\"Service\":\"open\",\"Port\":71}}");
    try (Agent agent = Agents.start("merging", "--consul-merge open --consul " + consul.http())) {
      String join = "--join 127.0.0.1:" + agent.gossipAddress().getPort();
      try (Agent intruder = Agents.start("intruder", join)) {
        register(intruder, "legacy", 666);
        register(intruder, "open", 667);

        awaitTrue(() -> dig(agent, "open").lines().count() == 2);

        awaitTrue(() -> dig(agent, "legacy").contains(" 70 "));
        assertThat(dig(agent, "legacy")).doesNotContain(" 666 ");
        assertThat(curl(agent, "legacy")).contains("\"Port\":70").doesNotContain("666");
        assertThat(consul.get("/v1/health/service/legacy")).doesNotContain("666");
        assertThat(consul.get("/v1/health/service/open")).doesNotContain("\"Port\": 667");
      }
    }
  }

  @Test
  void service_of_an_agent_is_in_consul_until_the_agent_leaves() throws Exception {
    try (Agent agent = Agents.start("shown", "--catalog-source gossip --consul " + consul.http())) {
      register(agent, "shop", 83);
      awaitTrue(() -> consul.get("/v1/health/service/shop?passing").contains("\"Port\": 83"));
      assertThat(consul.get("/v1/health/service/shop")).contains("paceline-shown");
      awaitTrue(() -> metrics(agent).contains("paceline_consul_registered{node=\"shown\"} 1.0\n"));
      agent.leave().join();
    }
    assertThat(consul.get("/v1/catalog/node/paceline-shown")).isEqualToIgnoringWhitespace("null");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--catalog-source both", "--catalog-source consul", "--consul-merge web"})
  void change_of_an_own_instance_is_shown_when_the_call_returns(String mode) throws Exception {
    String web =
        "{'Name':'web','Port':85,'Check':{'CheckID':'ttl','TTL':'1h','Status':'passing'}%s}";
    try (ConsulProcess server = ConsulProcess.startDev();
        Agent agent = Agents.start("own", mode + " --consul " + server.http())) {
      put(agent, "service/register", web.formatted(""));
      awaitTrue(() -> server.get("/v1/health/service/web?passing").contains("\"Port\": 85"));
      awaitTrue(() -> dig(agent, "web").contains(" 85 "));
      server.put("/v1/agent/service/register", "{\"Name\":\"later\",\"Port\":86}");
      awaitTrue(() -> dig(agent, "later").contains(" 86 "));

      assertHealthFollowsCalls(agent);
      server.kill();
      assertHealthFollowsCalls(agent);

      put(agent, "service/register", web.formatted(",'Drain':'1h'"));
      assertThat(curl(agent, "web")).contains("DrainingUntil");
      put(agent, "service/deregister/web", "");
      assertThat(curl(agent, "web")).isEqualTo("[]");

      put(agent, "service/register", "{'ID':'web','Name':'later','Port':666}");
      assertThat(curl(agent, "later") + curl(agent, "web"))
          .as("Consul has not authorized it")
          .doesNotContain("\"Port\":666");
    }
  }

  private static void assertHealthFollowsCalls(Agent agent) throws Exception {
    assertHealthAfter(agent, "check/fail/ttl", false);
    assertHealthAfter(agent, "check/pass/ttl", true);
    for (String maintenance : List.of("service/maintenance/web", "maintenance")) {
      assertHealthAfter(agent, maintenance + "?enable=true", false);
      assertHealthAfter(agent, maintenance + "?enable=false", true);
    }
  }

  private static void assertHealthAfter(Agent agent, String call, boolean passing)
      throws Exception {
    put(agent, call, "");
    assertThat(curl(agent, "web?passing").contains("\"Port\":85"))
        .as("HTTP after %s", call)
        .isEqualTo(passing);
    assertThat(dig(agent, "web").lines()).as("DNS after %s", call).hasSize(passing ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--catalog-source both", "--catalog-source consul", "--consul-merge listed-*"})
  void host_is_listed_once_and_has_its_service_under_the_name_of_the_agent(String mode)
      throws Exception {
    String name = "listed-" + mode.replaceAll(".* |\\W", "");
    try (Agent agent = Agents.start(name, mode + " --consul " + consul.http())) {
      register(agent, name, 87);
      awaitTrue(() -> get(agent, "/v1/catalog/nodes").contains("paceline-" + name));
      assertThat(get(agent, "/v1/catalog/nodes")).doesNotContain("\"Node\":\"" + name);
      for (String node : List.of(name, "paceline-" + name)) {
        awaitTrue(() -> get(agent, "/v1/catalog/node/" + node).contains("\"Port\":87"));
        assertThat(get(agent, "/v1/health/node/" + node)).contains("\"CheckID\":\"serfHealth\"");
      }
    }
  }

  @Test
  void node_without_services_is_shown_with_the_output_of_its_check() throws Exception {
    consul.put(
        "/v1/catalog/register",
        """
        {"Node": "bastion", "Address": "10.9.9.7",
         "Check": {"CheckID": "disk", "Name": "d", "Status": "critical", "Output": "disk full"}}\
        """);
    try (Agent agent = Agents.start("reader", "--consul " + consul.http())) {
      awaitTrue(() -> get(agent, "/v1/catalog/nodes").contains("bastion"));
      assertThat(get(agent, "/v1/health/state/critical"))
          .contains("\"Node\":\"bastion\",\"CheckID\":\"disk\"", "disk full");
    }
  }

  @Test
  void prepared_query_and_unfollowed_node_resolve_without_following_everything() throws Exception {
    try (Agent agent = Agents.start("asking", "--consul " + consul.http())) {
      consul.post(
          "/v1/query",
          "{\"Name\":\"any\",\"Service\":{\"Service\":\"legacy\"},\"DNS\":{\"TTL\":\"7s\"}}");
      awaitTrue(() -> dig(agent, "+short", "ext.node.consul", "A").equals("10.9.9.9\n"));
      awaitTrue(() -> dig(agent, "+short", "any.query.consul", "A").equals("10.9.9.9\n"));
      assertThat(dig(agent, "+answer", "any.query.consul", "A"))
          .containsPattern("7\\s+IN\\s+A\\s+10.9.9.9");
      assertThat(dig(agent, "+short", "_any._tcp.query.consul", "SRV")).contains(" 70 ext.node.");
      for (String absent : List.of("no.query.consul", "no.node.consul", "web.service.no.consul")) {
        awaitTrue(() -> dig(agent, "+comments", absent, "A").contains("NXDOMAIN"));
      }
      assertThat(metrics(agent)).contains("paceline_consul_following_all{node=\"asking\"} 0.0");
    }
  }

  @Test
  void prepared_query_omits_a_copy_whose_owner_has_no_such_instance() throws Exception {
    String leftOver =
        """
        {"Node": "left-over", "Address": "10.7.7.7", "Service": {"Service": "queue", "Port": 73},
         "NodeMeta": {"agentless": "paceline", "gossip": "", "member": "owner"}}
        """;
    consul.put("/v1/catalog/register", leftOver);
    consul.post("/v1/query", "{\"Name\":\"queues\",\"Service\":{\"Service\":\"queue\"}}");
    try (Agent agent = Agents.start("owner", "--consul " + consul.http())) {
      awaitTrue(() -> dig(agent, "+comments", "queues.query.consul", "A").contains("ruled out"));
      assertThat(dig(agent, "+comments", "queues.query.consul", "A")).contains("SERVFAIL");

      put(agent, "service/register", "{'Name':'queue','ID':'new','Address':'10.7.7.8'}");

      awaitTrue(() -> dig(agent, "+short", "queues.query.consul", "A").equals("10.7.7.8\n"));
      assertThat(consul.get("/v1/query/queues/execute")).contains("10.7.7.7", "10.7.7.8");
    }
  }

  @Test
  void datacenter_that_the_servers_are_federated_with_is_answered_and_never_reported_missing()
      throws Exception {
    try (ConsulProcess far = consul.startFederated("dc2");
        Agent agent = Agents.start("near", "--consul " + consul.http())) {
      far.put(
          "/v1/catalog/register",
          "{\"Node\":\"f\",\"Address\":\"10.2.0.1\",\"Service\":{\"Service\":\"far\",\"Port\":72}}");
      awaitTrue(() -> get(agent, "/v1/catalog/datacenters").equals("[\"dc1\",\"dc2\"]"));
      awaitTrue(() -> curl(agent, "far?dc=dc2").contains("10.2.0.1"));
      awaitTrue(
          () -> dig(agent, "+short", "far.service.dc2.consul", "SRV").contains("72 f.node.dc2."));
      awaitTrue(() -> dig(agent, "+short", "f.node.dc2.consul", "A").equals("10.2.0.1\n"));
      assertThat(dig(agent, "far")).as("no failover").isEmpty();

      far.kill();
      assertThat(dig(agent, "+comments", "other.service.dc2.consul", "A")).contains("SERVFAIL");
    }
  }

  @Test
  void host_moves_from_consuls_agent_to_paceline_and_its_service_is_never_missing(
      @TempDir Path definitions) throws Exception {
    Files.writeString(
        definitions.resolve("moved.json"), "{\"service\":{\"name\":\"moved\",\"port\":90}}");
    try (ConsulProcess old = ConsulProcess.startClient("old", consul)) {
      old.put("/v1/agent/service/register", "{\"Name\":\"moved\",\"Port\":90}");
      awaitTrue(() -> instances("moved") == 1);
      try (Agent agent =
          Agents.start("new", "--service-dir " + definitions + " --consul " + consul.http())) {
        awaitTrue(() -> instances("moved") == 2);
        awaitTrue(() -> dig(agent, "moved").contains(" 90 "));

        old.put("/v1/agent/leave", "");
        awaitTrue(
            () -> {
              int left = instances("moved");
              assertThat(left).isPositive();
              return left == 1;
            });
        assertThat(consul.get("/v1/health/service/moved")).contains("paceline-new");
        awaitTrue(() -> dig(agent, "moved").lines().count() == 1);
      }
    }
  }

  private static int instances(String service) throws IOException {
    String passing = consul.get("/v1/health/service/" + service + "?passing");
    return passing.split("\"Port\": 90", -1).length - 1;
  }
}
