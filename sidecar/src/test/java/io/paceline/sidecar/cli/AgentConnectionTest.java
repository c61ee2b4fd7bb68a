package io.paceline.sidecar.cli;

import static io.paceline.sidecar.cli.CliErrors.assertFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.paceline.consul.internal.message.ConsulAddress;
import io.paceline.sidecar.agent.Agent;
import io.paceline.testing.agent.InProcessCommand;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class AgentConnectionTest {
  @Test
  void the_probe_of_consul_http_addr_carries_no_token(@TempDir Path files) throws Exception {
    Path token = Files.writeString(Files.createTempFile(files, "token", ""), "secret");
    List<String> headers = new CopyOnWriteArrayList<>();
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.createContext(
        "/",
        exchange -> {
          exchange.getRequestHeaders().values().forEach(headers::addAll);
          exchange.sendResponseHeaders(404, -1);
          exchange.close();
        });
    other.start();
    try {
      CommandLine.populateCommand(new AgentConnection(), "--http-token-file=" + token)
          .client(
              Map.of(
                  "CONSUL_HTTP_ADDR",
                  "127.0.0.1:" + other.getAddress().getPort(),
                  "PACELINE_CONFIG",
                  files.resolve("absent").toString()));
    } finally {
      other.stop(0);
    }
    assertThat(headers).isNotEmpty().doesNotContain("secret");
  }

  @Test
  void an_empty_variable_counts_as_unset(@TempDir Path files) throws Exception {
    try (Agent agent = Agents.start("a", "")) {
      Path config = Files.writeString(files.resolve("a.yaml"), "http: " + Agents.http(agent));
      Map<String, String> environment =
          Map.of(
              "PACELINE_CONFIG", config.toString(),
              "PACELINE_HTTP_ADDR", "",
              "PACELINE_HTTP_TOKEN_FILE", "",
              "PACELINE_HTTP_CA_FILE", "");

      assertThat(new AgentConnection().client(environment).get("/healthz")).isEqualTo("ok\n");
    }
  }

  @Test
  void an_empty_file_name_is_not_the_current_directory() {
    assertFailure(
        InProcessCommand.run("members", "--http-ca-file="), 2, "--http-ca-file must not be empty");
    assertFailure(InProcessCommand.run("keys", "install", ""), 2, "FILE must not be empty");
  }

  @Test
  void a_denied_command_says_how_to_get_the_permission() throws Exception {
    try (Agent agent = Agents.start("a", "--http-anonymous none --allow-unencrypted")) {
      var anonymous =
          new AgentClient(ConsulAddress.parse(Agents.http(agent)), "", Optional.empty());

      assertThatThrownBy(() -> anonymous.get("/v1/agent/self"))
          .hasMessageContainingAll("(403)", "sudo", "--http-token-file");
      assertThatThrownBy(() -> anonymous.withToken("wrong").get("/v1/agent/self"))
          .hasMessageEndingWith("give another token with --http-token-file");
    }
  }
}
