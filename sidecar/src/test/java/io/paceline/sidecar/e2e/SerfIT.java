package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Secrets;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two Paceline agents and a real Serf agent in the same encrypted cluster. */
@Interop
class SerfIT {
  private static final String KEY = "cg8StVXbQJ0gPvMd9o7yrg==";

  @TempDir Path directory;

  @Test
  void serf_agent_and_sidecars_see_each_other_come_fail_and_leave() throws IOException {
    Path serf = RealProgram.SERF.path();
    String keys = keyFile().toString();
    String rpc = "127.0.0.1:" + Ports.free();
    String bind = "127.0.0.1:" + Ports.free();
    Process real =
        new ProcessBuilder(
                serf.toString(),
                "agent",
                "-node=real",
                "-bind=" + bind,
                "-rpc-addr=" + rpc,
                "-encrypt=" + KEY,
                "-profile=lan") // the local profile gives a cold JVM only 1 s to join
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("serf.log").toFile())
            .start();
    try (RunningAgent a = start("a", bind, keys);
        RunningAgent b = start("b", bind, keys)) {
      eventually(() -> members(serf, rpc).stream().filter(m -> m.contains("alive")).count() == 3);
      assertThat(members(serf, rpc)).anyMatch(m -> m.startsWith("a ") && m.contains("x=y"));
      eventually(() -> a.cli("members").out().contains("real"));

      a.cli("register", "--name", "web", "--port", "80");
      eventually(() -> b.cli("services").out().contains("web"));

      a.cli("leave");
      eventually(() -> members(serf, rpc).stream().anyMatch(m -> m.matches("a .* left.*")));
      b.kill();
      eventually(() -> members(serf, rpc).stream().anyMatch(m -> m.matches("b .* failed.*")));
    } finally {
      real.destroyForcibly();
    }
    assertThat(serfLog()).as("what Serf has to complain of").isEmpty();
  }

  private RunningAgent start(String name, String seed, String keys) {
    return RunningAgent.start(
        directory, name, "--profile", "lan", "--join", seed, "--key-file", keys, "--tag", "x=y");
  }

  /** Returns Serf's warnings and errors, excluding the expected ones caused by killing b. */
  private List<String> serfLog() throws IOException {
    return Files.readAllLines(directory.resolve("serf.log")).stream()
        .filter(line -> line.contains("[WARN]") || line.contains("[ERR]"))
        .filter(line -> !line.contains("Suspect b") && !line.contains(": b ("))
        .filter(line -> !line.matches(".*Push/Pull with b failed: dial .* connection refused"))
        .filter(line -> !line.contains("Failed fallback") && !line.contains("failed to connect"))
        .toList();
  }

  private static List<String> members(Path serf, String rpc) {
    return PacelineJar.finish(new ProcessBuilder(serf.toString(), "members", "-rpc-addr=" + rpc))
        .out()
        .lines()
        .toList();
  }

  private Path keyFile() throws IOException {
    return Secrets.write(directory.resolve("keys"), "[\"" + KEY + "\"]");
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100)).until(condition);
  }
}
