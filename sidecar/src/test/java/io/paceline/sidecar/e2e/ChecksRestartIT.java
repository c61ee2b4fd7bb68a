package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import io.paceline.testing.Extended;
import io.paceline.testing.Interop;
import io.paceline.testing.agent.CheckedApplication;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what happens to services and their checks when an agent with a data directory is killed.
 */
class ChecksRestartIT {

  @TempDir Path directory;

  private HttpServer healthy;

  @BeforeEach
  void listen() throws IOException {
    healthy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    healthy.createContext(
        "/up",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    healthy.start();
  }

  @AfterEach
  void stop() {
    healthy.stop(0);
  }

  private RunningAgent start() {
    return RunningAgent.start(directory, "a", "--data-dir", directory.resolve("data").toString());
  }

  @Test
  void each_check_has_its_last_status_after_a_crash_and_runs_at_once() throws Exception {
    String up = "127.0.0.1:" + healthy.getAddress().getPort();
    // The database is closed after the crash, so only a run after the restart can be refused.
    try (ServerSocket db = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        RunningAgent agent = start()) {
      String down = "127.0.0.1:" + db.getLocalPort();
      put(
          agent,
          "service/register",
          """
          {"Name": "web", "Checks": [{"CheckID": "ttl", "TTL": "10m"},
            {"CheckID": "http", "HTTP": "http://%s/up", "Interval": "1h", "Status": "passing"},
            {"CheckID": "tcp", "TCP": "%s", "Interval": "1h", "Status": "passing"}]}\
          """
              .formatted(up, up));
      put(
          agent,
          "service/register",
          """
          {"Name": "db", "Checks": [
            {"CheckID": "db-tcp", "TCP": "%s", "Interval": "1h", "Status": "passing"},
            {"CheckID": "db-grpc", "GRPC": "%s", "Interval": "1h", "Status": "passing"}]}\
          """
              .formatted(down, down));
      put(agent, "check/pass/ttl?note=fine", "");
      put(agent, "service/register", "{\"Name\": \"log\"}"); // also persists the preceding report
      put(agent, "service/maintenance/log?enable=true&reason=upgrade", "");
      agent.kill();
    }
    try (RunningAgent again = start()) {
      assertThat(get(again, "/v1/health/service/web?passing").getAsJsonArray()).hasSize(1);
      assertThat(check(again, "ttl").get("Output").getAsString()).isEqualTo("fine");
      assertThat(check(again, "_service_maintenance:log").get("Notes").getAsString())
          .isEqualTo("upgrade");
      for (String id : new String[] {"db-tcp", "db-grpc"}) {
        await().until(() -> check(again, id).get("Output").getAsString().contains("refused"));
      }
      put(again, "check/warn/ttl", "");
      assertThat(check(again, "ttl").get("Status").getAsString()).isEqualTo("warning");
    }
  }

  @Test
  void tls_udp_and_alias_checks_run_after_a_crash_and_changes_are_logged() throws Exception {
    try (CheckedApplication shop = new CheckedApplication()) {
      try (RunningAgent agent = start()) {
        shop.setHealthy(false);
        shop.register(agent, "10000h");
        shop.register(agent, "10000h");
        put(agent, "reload", "");
        agent.awaitLog("reload: "); // all earlier log lines have been written by now
        assertThat(agent.log()).containsOnlyOnce("registered service shop");
        agent.kill();
      }
      shop.setHealthy(true);
      try (RunningAgent again = start()) {
        shop.awaitPassing(again);
        put(again, "check/register", "{\"Name\": \"disk\", \"TTL\": \"1h\"}");
        put(again, "check/fail/disk?note=full%0D%0Afree:+0%0A", "");
        put(again, "service/deregister/shop", "");
        again.awaitLog("deregistered service shop");
        assertThat(again.log())
            .contains(
                "check service:shop:1 of service shop is now passing: HTTP POST https://",
                "check disk of the node is now critical: full free: 0\n",
                "deregistered service shop");
      }
    }
  }

  @Test
  @Extended
  void a_service_file_replaces_its_own_checks_and_keeps_those_added_over_http() throws IOException {
    Path files = Files.createDirectory(directory.resolve("services"));
    String[] options = {
      "--data-dir", directory.resolve("data").toString(), "--service-dir", files.toString()
    };
    defineWeb(files, "first");
    try (RunningAgent agent = RunningAgent.start(directory, "a", options)) {
      await().until(() -> checkIds(agent).contains("first"));
      put(
          agent,
          "check/register",
          "{\"Name\": \"added\", \"TTL\": \"1h\", \"ServiceID\": \"web\"}");
      defineWeb(files, "second");
      put(agent, "reload", "");
      assertThat(checkIds(agent)).containsExactlyInAnyOrder("second", "added");
      agent.kill();
    }
    defineWeb(files, "third");
    try (RunningAgent again = RunningAgent.start(directory, "a", options)) {
      await().until(() -> checkIds(again).contains("third"));
      assertThat(checkIds(again)).containsExactlyInAnyOrder("third", "added");
    }
  }

  /** The script signals the agent's process group, as a terminal does for Ctrl-C. */
  @ParameterizedTest
  @ValueSource(strings = {"-", "'exit 2'"})
  @Interop // needs setsid
  void a_script_that_gets_the_agents_signal_keeps_its_last_result(String trap) throws IOException {
    Path files = Files.createDirectory(directory.resolve("services"));
    Path go = directory.resolve("go");
    Files.writeString(
        files.resolve("web.hcl"),
        """
        service {
          name = "web"
          check {
            args = ["sh", "-c", "trap %s INT; if test -e $0; then kill -INT -$PPID; fi", "%s"]
            interval = "100ms"
          }
        }
        """
            .formatted(trap, go));
    List<String> program = new ArrayList<>(List.of("setsid"));
    program.addAll(PacelineJar.program());
    String[] options = {"--enable-local-script-checks", "--service-dir", files.toString()};
    try (RunningAgent agent = RunningAgent.start(program, directory, "a", options)) {
      agent.awaitLog("is now passing");
      Files.createFile(go);

      assertThat(agent.awaitEnd()).isZero();
      assertThat(agent.log()).doesNotContain("is now critical");
    }
  }

  private static void defineWeb(Path files, String checkId) throws IOException {
    Files.writeString(
        files.resolve("web.yaml"),
        "service: {name: web, check: {checkid: " + checkId + ", ttl: 1h}}");
  }

  private static Set<String> checkIds(RunningAgent agent) throws IOException {
    return get(agent, "/v1/agent/checks").getAsJsonObject().keySet();
  }

  private static JsonObject check(RunningAgent agent, String id) throws IOException {
    return get(agent, "/v1/agent/checks").getAsJsonObject().getAsJsonObject(id);
  }

  private static JsonElement get(RunningAgent agent, String path) throws IOException {
    return HttpExchange.ask(agent.http(), "GET " + path, "").content();
  }

  private static void put(RunningAgent agent, String path, String body) throws IOException {
    HttpExchange answer = HttpExchange.ask(agent.http(), "PUT /v1/agent/" + path, body);
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
  }
}
