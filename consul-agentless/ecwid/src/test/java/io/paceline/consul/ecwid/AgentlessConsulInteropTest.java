package io.paceline.consul.ecwid;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.ecwid.consul.transport.TransportException;
import com.ecwid.consul.v1.ConsistencyMode;
import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.OperationException;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import com.google.gson.annotations.SerializedName;
import io.paceline.consul.ConsulConfig;
import io.paceline.testing.ConsulOverHttp;
import io.paceline.testing.ConsulProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the library against a real Consul server with ACLs enabled. One of the configured servers
 * is down.
 */
@Timeout(120)
@ConsulOverHttp
final class AgentlessConsulInteropTest {
  private static ConsulProcess server;

  private AgentlessConsul client;

  @BeforeAll
  static void start() throws IOException {
    server =
        ConsulProcess.startDev(
            "-hcl=acl{enabled=true default_policy=\"deny\" tokens{initial_management=\"root\" default=\"root\"}}");
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @BeforeEach
  void connect() throws IOException {
    client = AgentlessConsul.client(config(server.http()));
  }

  @AfterEach
  void close() {
    client.close();
  }

  private static ConsulConfig config(String address) {
    return ConsulConfig.builder("127.0.0.1:1", address).token("root").build();
  }

  private static NewService service(String name, String id) {
    NewService service = new NewService();
    service.setName(name);
    service.setId(id);
    service.setPort(8080);
    return service;
  }

  private static void awaitInstances(ConsulClient client, String name, boolean passing, int count) {
    HealthServicesRequest request = HealthServicesRequest.newBuilder().setPassing(passing).build();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> client.getHealthServices(name, request).getValue().size() == count);
  }

  @Test
  void ttl_reports_maintenance_and_deregistration_reach_the_catalog() throws IOException {
    NewService web = service("web", "web-1");
    web.setCheck(new NewService.Check());
    web.getCheck().setTtl("10m");
    client.agentServiceRegister(web);
    assertThat(client.getAgentServices().getValue()).containsOnlyKeys("web-1");
    awaitInstances(client, "web", false, 1);
    awaitInstances(client, "web", true, 0);
    assertThat(server.get("/v1/agent/services")).doesNotContain("web-1");

    client.agentCheckPass("service:web-1", "all is well");
    assertThat(client.getAgentChecks().getValue().values())
        .extracting(check -> check.getOutput())
        .containsExactly("all is well");
    awaitInstances(client, "web", true, 1);
    client.agentSetMaintenance(true);
    awaitInstances(client, "web", true, 0);
    client.agentServiceDeregister("web-1");
    awaitInstances(client, "web", false, 0);
  }

  @Test
  void old_version_that_stops_leaves_the_instance_of_its_replacement_alone() throws IOException {
    NewService blue = service("shop", "shop");
    client.agentServiceRegister(blue);
    awaitInstances(client, "shop", true, 1);
    try (var replacement = AgentlessConsul.client(config(server.http()))) {
      NewService green = service("shop", "shop");
      green.setPort(8081);
      replacement.agentServiceRegister(green);
      await()
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> client.agentServiceRegister(blue))
                      .hasMessageContaining("another process with the same name"));

      client.agentServiceDeregister("shop");
      client.close();

      assertThat(server.get("/v1/health/service/shop?passing")).contains("8081");
    }
  }

  @Test
  void http_check_runs_in_this_process_on_the_configured_node() throws IOException {
    try (var named = AgentlessConsul.client(config(server.http()), "named", "10.0.0.5")) {
      NewService api = service("api", "api-1");
      api.setCheck(new NewService.Check());
      api.getCheck().setHttp("http://" + server.http() + "/v1/status/leader");
      api.getCheck().setInterval("1s");
      named.agentServiceRegister(api);
      awaitInstances(client, "api", true, 1);
      assertThat(server.get("/v1/catalog/node/paceline-named")).contains("api-1", "10.0.0.5");
      assertThat(named.getAgentSelf().getValue().getMember().getAddress()).isEqualTo("10.0.0.5");
      assertThat(named.getAgentSelf().getValue().getConfig().getDatacenter()).isEqualTo("dc1");
    }
    assertThat(server.get("/v1/catalog/nodes")).doesNotContain("paceline-named");
  }

  /**
   * Adds the alias fields that the Ecwid client lacks. This works because the client also
   * serializes subclass fields.
   */
  static final class Alias extends NewService.Check {
    @SerializedName("AliasNode")
    final String node;

    @SerializedName("AliasService")
    final String service;

    Alias(String node, String service) {
      this.node = node;
      this.service = service;
    }
  }

  @Test
  void alias_checks_follow_another_node_and_its_instance() throws IOException {
    String target =
        """
        {"Node": "ext", "Address": "10.9.9.9", "Service": {"ID": "db-1", "Service": "db"},
         "Check": {"Name": "disk", "Status": "%s"}}""";
    server.put("/v1/catalog/register", target.formatted("passing"));
    for (String id : new String[] {"db-1", ""}) {
      NewService proxy = service("proxy", "proxy" + id);
      proxy.setCheck(new Alias("ext", id));
      client.agentServiceRegister(proxy);
    }
    awaitInstances(client, "proxy", true, 2);

    server.put("/v1/catalog/register", target.formatted("critical"));
    awaitInstances(client, "proxy", true, 0);
  }

  /** Simulates an application that exits without closing its client. */
  public static void main(String[] address) throws IOException {
    ConsulClient client = AgentlessConsul.client(config(address[0]));
    client.agentServiceRegister(service("twin", "twin-2"));
    awaitInstances(client, "twin", true, 2);
    client.sessionDestroy(createSession(client), QueryParams.DEFAULT);
  }

  @Test
  void second_process_on_the_host_has_its_own_node_until_it_exits() throws Exception {
    client.agentServiceRegister(service("twin", "twin-1"));
    runToExit(getClass());
    assertThat(server.get("/v1/catalog/service/twin")).contains("twin-1").doesNotContain("twin-2");
    assertThat(server.get("/v1/catalog/nodes")).contains("twin-1").doesNotContain("twin-2");
  }

  /** An application that still holds a lock when its JVM shuts down. */
  static final class LockHolder {
    private LockHolder() {}

    public static void main(String[] address) throws IOException {
      ConsulClient client = AgentlessConsul.client(config(address[0]));
      client.agentServiceRegister(service("worker", "worker-1"));
      awaitInstances(client, "worker", true, 1);
      PutParams lock = new PutParams();
      lock.setAcquireSession(createSession(client));
      assertThat(client.setKVValue("job", "mine", lock).getValue()).isTrue();
    }
  }

  @Test
  void the_shutdown_hook_deregisters_services_but_releases_no_lock() throws Exception {
    runToExit(LockHolder.class);
    assertThat(client.getKVValue("job").getValue().getSession()).isNotNull();
    assertThat(server.get("/v1/catalog/service/worker")).doesNotContain("worker-1");
  }

  private static String createSession(ConsulClient client) {
    return client.sessionCreate(new NewSession(), QueryParams.DEFAULT).getValue();
  }

  private static void runToExit(Class<?> application) throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process other =
        new ProcessBuilder(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                application.getName(),
                server.http())
            .redirectErrorStream(true)
            .start();
    String output = new String(other.getInputStream().readAllBytes(), UTF_8);
    assertThat(other.waitFor()).as("%s", output).isZero();
  }

  @Test
  void a_denied_registration_keeps_the_previous_one() {
    NewService shop = service("shop", "shop-1");
    shop.setCheck(new NewService.Check());
    shop.getCheck().setTtl("10m");
    client.agentServiceRegister(shop, "root");
    client.agentCheckPass("service:shop-1");
    awaitInstances(client, "shop", true, 1);

    shop.setPort(9090);
    assertThatThrownBy(() -> client.agentServiceRegister(shop, "anonymous"))
        .hasMessageContaining("statusCode=403");

    assertThat(client.getAgentServices().getValue().values())
        .extracting(registered -> registered.getPort())
        .containsExactly(8080);
    awaitInstances(client, "shop", true, 1);
    client.agentCheckFail("service:shop-1");
    awaitInstances(client, "shop", true, 0);
    awaitInstances(client, "shop", false, 1);
  }

  @Test
  void keys_locks_and_blocking_queries_work() {
    byte[] binary = {0, -1, -128};
    client.setKVBinaryValue("a b", binary);
    var read = client.getKVBinaryValue("a b");
    assertThat(read.getValue().getValue()).isEqualTo(binary);
    var watch =
        CompletableFuture.supplyAsync(
            () -> client.getKVValue("a b", new QueryParams(60, read.getConsulIndex())));

    PutParams lock = new PutParams();
    lock.setAcquireSession(createSession(client));
    assertThat(client.setKVValue("a b", "ä", lock).getValue()).isTrue();
    assertThat(watch.join().getValue().getDecodedValue()).isEqualTo("ä");
    client.deleteKVValue("a b");
    assertThat(client.getKVValue("a b").getValue()).isNull();
  }

  @Test
  void an_interrupt_ends_a_blocking_query_with_the_current_result() throws Exception {
    client.setKVValue("watched", "unchanged");
    var blocking = new QueryParams(600, client.getKVValue("watched").getConsulIndex());
    FutureTask<String> watch =
        new FutureTask<>(
            () -> {
              String value = client.getKVValue("watched", blocking).getValue().getDecodedValue();
              assertThat(Thread.currentThread().isInterrupted()).isTrue();
              return value;
            });
    Thread thread = new Thread(watch);
    thread.start();
    await().until(() -> thread.getState() == Thread.State.WAITING);
    // Spring interrupts a watch when it cancels the task, and again when it stops the scheduler.
    while (!watch.isDone()) {
      thread.interrupt();
      thread.join(1);
    }
    assertThat(watch.get()).isEqualTo("unchanged");
  }

  @Test
  void an_interrupt_fails_no_request_and_stays_set() {
    Thread.currentThread().interrupt();
    try {
      client.setKVValue("written", "at shutdown");
      assertThat(client.getKVValue("written").getValue().getDecodedValue())
          .isEqualTo("at shutdown");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void a_read_returns_its_last_result_while_the_servers_are_down() throws IOException {
    try (ConsulProcess only = ConsulProcess.startDev();
        AgentlessConsul reader = AgentlessConsul.client(only.http())) {
      var request = HealthServicesRequest.newBuilder().build();
      await().until(() -> !reader.getHealthServices("consul", request).getValue().isEmpty());
      assertThat(reader.getHealthServices("consul", request).isConsulKnownLeader()).isTrue();

      only.kill();

      var last = reader.getHealthServices("consul", request);
      assertThat(last.getValue())
          .extracting(it -> it.getNode().getNode())
          .containsOnly(only.node());
      assertThat(last.isConsulKnownLeader()).isFalse();
      var consistent =
          HealthServicesRequest.newBuilder()
              .setQueryParams(new QueryParams(ConsistencyMode.CONSISTENT))
              .build();
      assertThatThrownBy(() -> reader.getHealthServices("consul", consistent))
          .isInstanceOf(TransportException.class);
      assertThatThrownBy(() -> reader.getHealthServices("never-read", request))
          .isInstanceOf(TransportException.class);
    }
  }

  @Test
  void token_of_a_call_is_sent_in_a_header_and_a_read_keeps_its_mode() {
    assertThatThrownBy(() -> client.getKVValue("denied", "wrong"))
        .isInstanceOf(OperationException.class)
        .hasMessageContaining("ACL not found");
    client.getHealthChecksForNode("relaxed", QueryParams.DEFAULT);
    client.getHealthChecksForNode("strict", new QueryParams(ConsistencyMode.CONSISTENT));
    await()
        .untilAsserted(
            () ->
                assertThat(server.log())
                    .contains("/v1/kv/denied ", "node/relaxed ", "strict?consistent")
                    .doesNotContain("denied?"));
  }

  @Test
  void invalid_and_unsupported_calls_fail_and_change_nothing() {
    NewService invalid = service("bad", "bad-1");
    invalid.setMeta(Map.of("consul-role", ""));
    assertThatThrownBy(() -> client.agentServiceRegister(invalid))
        .hasMessageContaining("statusCode=400");
    assertThatThrownBy(() -> client.agentCheckPass("unknown"))
        .hasMessageContaining("statusCode=404");
    assertThatThrownBy(client::agentReload).hasMessageContaining("statusCode=501");
    assertThat(client.getAgentServices().getValue()).isEmpty();
  }

  @Test
  void without_servers_reads_fail_and_registrations_are_kept() {
    try (var alone = AgentlessConsul.client("127.0.0.1:1")) {
      assertThatThrownBy(alone::getStatusLeader).isInstanceOf(TransportException.class);
      alone.agentServiceRegister(service("web", "web-1"));
      assertThat(alone.getAgentServices().getValue()).containsOnlyKeys("web-1");
    }
  }
}
