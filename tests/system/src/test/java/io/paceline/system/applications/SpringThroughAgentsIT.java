package io.paceline.system.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Extended;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Spring applications that connect through an agent instead of joining the cluster, as
 * described in docs/guide/java.md.
 */
@Extended
@Tag("applications")
class SpringThroughAgentsIT {
  @AutoClose private final SampleLauncher launcher = new SampleLauncher();

  @Test
  void no_call_fails_while_agents_and_applications_stop(@TempDir Path folder) throws Exception {
    Path tokens = folder.resolve("tokens");
    Path token = createToken(tokens, Files.createTempFile(folder, "orders", ".token"));
    List<String> gossip = List.of("127.0.0.1:" + Ports.free(), "127.0.0.1:" + Ports.free());
    List<RunningAgent> agents = new ArrayList<>();
    for (String bind : gossip) {
      agents.add(
          launcher.agent(
              "--bind",
              bind,
              "--http",
              "127.0.0.1:" + Ports.free(),
              "--join=" + String.join(",", gossip),
              "--allow-unencrypted",
              "--http-tokens=" + tokens));
    }
    String[] properties = {
      "paceline.agent=" + agents.get(0).url("") + "," + agents.get(1).url(""),
      "paceline.agent.token-file=" + token
    };
    SampleProcess caller = launcher.spring("paceline", "orders", Ports.free(), properties);
    SampleProcess other = launcher.spring("paceline", "orders", Ports.free(), properties);
    caller.awaitInstances("orders", caller, other);

    try (SteadyCalls calls = new SteadyCalls(caller, "orders")) {
      for (RunningAgent agent : agents) {
        agent.restart();
        caller.awaitInstances("orders", caller, other);
        assertThat(calls.next(20)).contains(caller.port(), other.port());
        assertThat(caller.get("/finds-itself")).isEqualTo("true");
      }
      other.stop();
      assertThat(caller.instances("orders")).containsExactly(caller.port());
      other.process().startAgain();
      caller.awaitInstances("orders", caller, other);
      assertThat(calls.next(20)).contains(other.port());
      assertThat(calls.failures()).isEmpty();
    }

    other.process().kill();
    caller.awaitInstances("orders", caller);
  }

  private static Path createToken(Path tokens, Path file) throws IOException {
    List<String> tokengen =
        List.of("tokengen", "--file=" + tokens, "orders", "read,register:orders");
    String output = PacelineJar.succeed(PacelineJar.command(tokengen));
    return Files.write(file, output.lines().filter(it -> it.matches("\\S+")).toList());
  }
}
