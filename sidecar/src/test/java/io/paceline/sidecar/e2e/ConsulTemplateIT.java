package io.paceline.sidecar.e2e;

import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real consul-template against an agent's catalog, without a Consul server. */
@Interop
class ConsulTemplateIT {
  /** Renders the server lines of a load balancer config. */
  private static final String TEMPLATE =
      """
      {{ range services }}{{ if ne .Name "consul" }}{{ range service .Name }}server {{ .ID }} {{ .Address }}:{{ .Port }} {{ .Tags | join "," }}
      {{ end }}{{ end }}{{ end }}\
      """;

  @TempDir Path directory;

  @Test
  void consul_template_renders_added_and_removed_instances() throws IOException {
    Path template = Files.writeString(directory.resolve("servers.ctmpl"), TEMPLATE);
    Path servers = directory.resolve("servers");
    try (RunningAgent agent = RunningAgent.start(directory, "a")) {
      register(agent, "web", "web-1");
      Process program = start(agent, template, servers);
      try {
        awaitText(servers, "server web-1 10.0.0.7:80 v2\n");
        register(agent, "db", "db-1");
        awaitText(servers, "server db-1 10.0.0.7:80 v2\nserver web-1 10.0.0.7:80 v2\n");
        agent.cli("deregister", "web-1");
        awaitText(servers, "server db-1 10.0.0.7:80 v2\n");
      } finally {
        program.destroyForcibly();
      }
    }
  }

  private static void register(RunningAgent agent, String name, String id) {
    agent.cli(
        "register",
        "--name",
        name,
        "--id",
        id,
        "--address",
        "10.0.0.7",
        "--port",
        "80",
        "--tag",
        "v2");
  }

  private Process start(RunningAgent agent, Path template, Path target) throws IOException {
    return new ProcessBuilder(
            RealProgram.CONSUL_TEMPLATE.path().toString(),
            "-consul-addr=" + agent.http(),
            "-template=" + template + ":" + target)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("consul-template.log").toFile())
        .start();
  }

  private static void awaitText(Path file, String text) {
    await()
        .atMost(Duration.ofSeconds(30)) // shorter than the blocking query timeout
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> Files.readString(file), text::equals);
  }
}
