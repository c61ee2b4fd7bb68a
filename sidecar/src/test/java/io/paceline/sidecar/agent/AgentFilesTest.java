package io.paceline.sidecar.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.cli.Agents;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.sidecar.log.AgentLog;
import io.paceline.sidecar.log.CapturedLog;
import io.paceline.sidecar.log.LogFormat;
import io.paceline.testing.Promise;
import io.paceline.testing.Repository;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.InProcessCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests how an agent handles invalid and changed files at startup and on reload. */
@Timeout(120)
class AgentFilesTest {
  @TempDir private Path directory;

  @AfterEach
  void restoreTheLog() {
    AgentLog.setStderr(Level.INFO, LogFormat.TEXT);
  }

  @Test
  void status_and_reload_warn_while_the_key_file_differs_from_the_key_in_use() throws Exception {
    Path file = directory.resolve("keyring.json");
    Path next = directory.resolve("next.json");
    Path other = directory.resolve("other.json");
    for (Path each : List.of(file, next, other)) {
      assertThat(InProcessCommand.run("keygen", "--file", each.toString()).exitCode()).isZero();
    }
    try (Agent agent = Agents.start("a", "--key-file " + file)) {
      Supplier<String> status = () -> Agents.run(agent, "status").out();
      Agents.run(agent, "keys install " + next);
      assertThat(status.get()).doesNotContain("key file");

      Agents.run(agent, "keys use " + next);
      assertThat(status.get()).contains(file + " is older than the last key rotation");

      Files.write(file, Files.readAllBytes(next));
      assertThat(status.get() + Agents.run(agent, "reload").out()).doesNotContain("key file");

      Files.write(file, Files.readAllBytes(other));
      assertThat(List.of(status.get(), Agents.run(agent, "reload").out()))
          .allMatch(text -> text.contains(file + " has changed, and needs a restart"));

      Files.writeString(file, "mistake");
      assertThat(status.get()).contains("could not use key file", "would not start");
    }
  }

  @Test
  void a_restart_with_an_invalid_service_file_keeps_what_the_running_agent_kept() throws Exception {
    Path files = Files.createDirectory(directory.resolve("services"));
    Files.writeString(files.resolve("web.yaml"), "service: {name: web, port: 80}");
    Files.writeString(files.resolve("shop.yaml"), "service: {name: shop, port: 81}");
    String options = "--service-dir " + files + " --data-dir " + directory.resolve("data");
    try (Agent agent = Agents.start("a", options)) {
      Agents.put(agent, "reload", "");
    }
    Files.writeString(files.resolve("shop.yaml"), "service: {name: shop, prot: 81}");
    Files.writeString(files.resolve("api.yaml"), "service: {name: api, port: 82}");
    assertThat(Agents.error(2, options)).contains("shop.yaml:1:");

    try (Agent agent = Agents.start("a", options)) {
      assertThat(reload(agent)).contains("shop.yaml:1:");
      assertThat(get(agent, "/v1/agent/services")).contains("\"web\"", "\"shop\"", "\"api\"");
      assertThat(get(agent, "/metrics")).contains("paceline_agent_file_errors{node=\"a\"} 1.0");

      Files.delete(files.resolve("shop.yaml"));
      Agents.put(agent, "reload", "");
      assertThat(get(agent, "/v1/agent/services")).doesNotContain("shop");
      assertThat(get(agent, "/metrics")).contains("paceline_agent_file_errors{node=\"a\"} 0.0");
    }
  }

  @Test
  @Promise("T3")
  void an_agent_with_an_invalid_file_of_tokens_starts_and_accepts_none() throws Exception {
    String line = HttpTokens.line("ops", "secret", Permissions.OPERATE);
    Path tokens = Secrets.write(directory.resolve("tokens"), line + "a typo\n");
    try (Agent agent = Agents.start("a", "--allow-unencrypted --http-tokens " + tokens)) {
      assertThat(get(agent, "/v1/agent/self?token=secret")).startsWith("Permission denied");
      Files.writeString(tokens, line);
      await().until(() -> get(agent, "/v1/agent/self?token=secret").startsWith("{"));
    }
  }

  @Test
  void a_reload_applies_the_log_level_and_names_what_needs_a_restart() throws Exception {
    Path config = Files.writeString(directory.resolve("paceline.yaml"), "dc: one");
    try (Agent agent = Agents.start("a", "--config " + config)) {
      Files.writeString(config, "{dc: two, log-level: debug}");
      assertThat(reload(agent))
          .contains("applied the new log-level", "dc has changed, and needs a restart");
      assertThat(LoggerFactory.getLogger(Agent.class).isDebugEnabled()).isTrue();
      assertThat(reload(agent)).doesNotContain("log-level").contains("dc has changed");

      Files.writeString(config, "log-levl: info");
      assertThat(reload(agent)).contains("log-levl", "would not start");
      assertThat(LoggerFactory.getLogger(Agent.class).isDebugEnabled()).isTrue();
    }
  }

  @Test
  void a_reload_rejects_what_a_start_rejects_and_applies_none_of_it() throws Exception {
    Path config = Files.writeString(directory.resolve("paceline.yaml"), "dc: one");
    Map<String, String> errorsByOption =
        Map.of(
            "key-file: missing.key", "missing.key",
            "http-cert-file: http.pem", "--http-key-file",
            "restart-grace: 1h", "--restart-grace must be",
            "check-allow: [10.0.0.0/99]", "--check-allow prefix");
    try (Agent agent = Agents.start("a", "--config " + config)) {
      for (Map.Entry<String, String> invalid : errorsByOption.entrySet()) {
        Files.writeString(config, "log-level: debug\n" + invalid.getKey());
        assertThatThrownBy(() -> Agents.start("b", "--config " + config).close())
            .hasMessageContaining(invalid.getValue());
        assertThat(reload(agent)).contains(invalid.getValue(), "would not start");
      }
      Files.writeString(config, "log-level: debug");
      assertThat(reload(agent)).contains("applied the new log-level", "\"Errors\":[]");
    }
  }

  @Test
  void an_agent_that_returns_under_another_name_publishes_its_services_under_that_name()
      throws Exception {
    try (Agent peer = Agents.start("peer", "--data-dir " + directory.resolve("peer"))) {
      String options =
          "--data-dir %s --join 127.0.0.1:%s"
              .formatted(directory.resolve("volume"), peer.gossipAddress().getPort());
      try (Agent first = Agents.start("first", options)) {
        Agents.put(
            first,
            "service/register",
            "{'Name': 'web', 'Check': {'TTL': '1h', 'Status': 'passing'}}");
        first.leave().join();
      }

      try (Agent recreated = Agents.start("recreated", options)) {
        assertThat(get(recreated, "/v1/agent/services")).contains("web");
        await()
            .untilAsserted(
                () ->
                    assertThat(get(peer, "/v1/health/service/web?passing"))
                        .contains("\"Node\":\"recreated\"")
                        .doesNotContain("first"));
      }
    }
  }

  @Test
  @Promise("T3")
  void the_address_for_metrics_needs_no_token_and_serves_nothing_else() throws Exception {
    try (Agent agent =
        Agents.start("a", "--allow-unencrypted --http-anonymous none --metrics 127.0.0.1:0")) {
      InetSocketAddress metrics = agent.metricsAddress().orElseThrow();
      assertThat(send(metrics, "GET", "/metrics")).startsWith("# HELP");
      assertThat(send(metrics, "GET", "/healthz")).isEqualTo("ok\n");
      await().until(() -> send(metrics, "GET", "/readyz").equals("ready\n"));
      assertThat(send(metrics, "GET", "/v1/agent/self")).startsWith("Invalid URL path");
      assertThat(get(agent, "/metrics")).startsWith("Permission denied");
      assertThat(send(metrics, "GET", "/metrics"))
          .contains("paceline_http_responses_total{node=\"a\",status=\"4xx\"} 1.0");
    }
  }

  @Test
  void services_in_the_configuration_follow_its_changes_and_survive_its_typos() throws Exception {
    Path config = Files.writeString(directory.resolve("paceline.yaml"), "dc: one");
    try (Agent agent = Agents.start("a", "--config " + config)) {
      Files.writeString(config, "dc: one\nservices: [{name: web, port: 80}]");
      await().until(() -> get(agent, "/v1/agent/services").contains("web"));

      for (String typo : List.of("servces: [{name: web}]", "services: [{name: web, prot: 80}]")) {
        Files.writeString(config, "dc: one\n" + typo);
        assertThat(Agents.error(2, "--node a --config " + config)).contains("paceline.yaml:2:");
        assertThat(reload(agent)).containsOnlyOnce("paceline.yaml:2:");
        assertThat(get(agent, "/v1/agent/services")).contains("web");
      }

      Files.writeString(config, "dc: one");
      assertThat(reload(agent)).contains("\"Errors\":[]");
      assertThat(get(agent, "/v1/agent/services")).doesNotContain("web");
    }
  }

  @Test
  void the_sample_configuration_defines_its_service_once_among_the_service_files()
      throws Exception {
    Path sample = Repository.ROOT.resolve("examples/sidecar/paceline.yaml");
    Path config = Files.copy(sample, directory.resolve("paceline.yaml"));
    Path other = Files.writeString(directory.resolve("db.yaml"), "service: {name: db}");
    String flags = "--config " + config + " --service-dir " + directory;
    Agent.check(Agents.options(flags));
    assertThat(DefinitionFiles.of(Agents.options(flags)).orElseThrow().read().services())
        .containsOnlyKeys("web", "db");

    Files.writeString(other, "service: {name: web}");
    assertThat(Agents.error(2, flags)).contains("db.yaml", "defined twice");
  }

  @Test
  void a_restart_without_the_service_directory_removes_only_its_services() throws Exception {
    Path files = Files.createDirectory(directory.resolve("services"));
    Files.writeString(files.resolve("shop.yaml"), "service: {name: shop, port: 81}");
    String options = "--data-dir " + directory.resolve("data");
    try (Agent agent = Agents.start("a", options + " --service-dir " + files)) {
      Agents.put(agent, "reload", "");
      Agents.put(agent, "service/register", "{'Name': 'web'}");
    }
    try (Agent agent = Agents.start("a", options)) {
      await().until(() -> !get(agent, "/v1/agent/services").contains("shop"));
      assertThat(get(agent, "/v1/agent/services")).contains("web");
    }
  }

  @Test
  void a_warning_about_a_service_file_is_not_repeated_until_the_file_has_changed()
      throws Exception {
    Path file = directory.resolve("a.yaml");
    String odd = "check: {id: a, ttl: 1h, status: failing}";
    try (Agent agent = Agents.start("a", "--service-dir " + directory);
        CapturedLog log = new CapturedLog(Level.WARN)) {
      for (String text : List.of(odd, odd, odd, "check: {id: a, ttl: 1h}", odd)) {
        // Replace the file atomically, because the agent also polls it.
        Files.move(
            Files.writeString(directory.resolve("a.new"), text),
            file,
            REPLACE_EXISTING,
            ATOMIC_MOVE);
        assertThat(reload(agent)).contains("\"Errors\":[]");
      }

      assertThat(log.messages()).filteredOn(line -> line.contains("starts as critical")).hasSize(2);
    }
  }

  private static String reload(Agent agent) throws IOException {
    return send(agent.httpAddress(), "PUT", "/v1/agent/reload?report");
  }

  private static String get(Agent agent, String path) throws IOException {
    return send(agent.httpAddress(), "GET", path);
  }

  private static String send(InetSocketAddress to, String method, String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + to.getPort() + path);
    HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
    request.setRequestMethod(method);
    try (InputStream body =
        request.getResponseCode() < 400 ? request.getInputStream() : request.getErrorStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
