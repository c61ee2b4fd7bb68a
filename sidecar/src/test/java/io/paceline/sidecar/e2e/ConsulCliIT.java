package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.http.internal.access.Permissions;
import io.paceline.sidecar.http.HttpTokens;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the real {@code consul} CLI against an agent that requires a token, without a Consul server.
 */
@Interop
class ConsulCliIT {
  private static final String DEFINITION =
      """
      {"service": {"name": "web", "id": "web-1", "port": 8080, "tags": ["v1"],
                   "meta": {"version": "2"},
                   "check": {"id": "web-ttl", "ttl": "10m", "status": "passing"}}}
      """;

  @TempDir Path directory;

  private final Path consul = RealProgram.CONSUL.path();

  @Test
  void consuls_command_line_lists_registers_watches_maintains_and_leaves() throws IOException {
    String secret = HttpTokens.newSecret();
    Path token = Secrets.write(directory.resolve("token"), secret);
    Path tokens =
        Secrets.write(
            directory.resolve("tokens"), HttpTokens.line("cli", secret, Permissions.OPERATE));
    Path definition = Files.writeString(directory.resolve("web.json"), DEFINITION);
    try (RunningAgent agent =
        RunningAgent.start(
            directory, "a", "--allow-unencrypted", "--http-tokens", tokens.toString())) {
      assertThat(run(agent, Path.of("/dev/null"), "catalog", "nodes").err())
          .contains("Permission denied");
      assertThat(ok(agent, token, "members")).containsPattern("a .* alive +server +1.22.7 +dc1");
      assertThat(ok(agent, token, "catalog", "datacenters")).isEqualTo("dc1\n");
      ok(agent, token, "services", "register", definition.toString());
      ok(agent, token, "services", "register", "-name=db", "-port=5432");
      assertThat(ok(agent, token, "catalog", "services", "-tags"))
          .containsPattern("db *\n")
          .containsPattern("web +v1");
      assertThat(ok(agent, token, "catalog", "nodes", "-service=web")).contains("a ");
      assertThat(ok(agent, token, "catalog", "nodes", "-filter", "Node == zork"))
          .doesNotContain("a ");
      assertThat(ok(agent, token, "watch", "-type=service", "-service=web", "-passingonly=true"))
          .contains("\"web-ttl\"", "\"passing\"", "8080");
      assertThat(ok(agent, token, "info")).contains("services = 2", "checks = 1", "members = 1");
      debug(agent, token);
      maintenance(agent, token);
      ok(agent, token, "services", "deregister", "-id=db");
      assertThat(ok(agent, token, "catalog", "services")).isEqualTo("consul\nweb\n");
      assertThat(run(agent, token, "kv", "put", "a", "b").err())
          .contains("501", "start the agent with --consul");
      assertThat(ok(agent, token, "leave")).contains("Graceful leave complete");
      assertThat(agent.awaitEnd()).isZero();
      assertThat(agent.log()).doesNotContain("correct-horse");
    }
  }

  private void debug(RunningAgent agent, Path token) {
    Path bundle = directory.resolve("debug");
    ok(
        agent,
        token,
        "debug",
        "-capture=agent",
        "-capture=host",
        "-archive=false",
        "-output=" + bundle);
    assertThat(bundle.resolve("agent.json")).content().contains("PacelineVersion");
    assertThat(bundle.resolve("host.json")).content().contains("kernelVersion");
  }

  private void maintenance(RunningAgent agent, Path token) {
    ok(agent, token, "maint", "-enable", "-service=web-1", "-reason=upgrade");
    assertThat(ok(agent, token, "maint")).contains("web-1", "upgrade");
    assertThat(ok(agent, token, "watch", "-type=checks", "-state=critical"))
        .contains("_service_maintenance:web-1");
    ok(agent, token, "maint", "-disable", "-service=web-1");
    assertThat(ok(agent, token, "watch", "-type=checks", "-state=critical")).isEqualTo("[]\n");
  }

  private String ok(RunningAgent agent, Path token, String... words) {
    PacelineJar.Result result = run(agent, token, words);
    assertThat(result.exitCode()).as(Arrays.toString(words) + result.err()).isZero();
    return result.out();
  }

  private PacelineJar.Result run(RunningAgent agent, Path token, String... words) {
    List<String> command = new ArrayList<>(List.of(consul.toString()));
    command.addAll(Arrays.asList(words));
    ProcessBuilder process = new ProcessBuilder(command);
    process.environment().put("CONSUL_HTTP_ADDR", "http://" + agent.http());
    process.environment().put("CONSUL_HTTP_TOKEN_FILE", token.toString());
    return PacelineJar.finish(process);
  }
}
