package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an agent stops, and the state that its data directory preserves across a restart. */
class RestartIT {
  @TempDir Path directory;

  @Test
  @Interop // Windows cannot replace the peers file while the test reads it
  void registrations_and_peers_survive_a_crash_with_a_data_directory() {
    String data = directory.resolve("data").toString();
    try (RunningAgent peer = RunningAgent.start(directory, "peer")) {
      try (RunningAgent agent =
          RunningAgent.start(directory, "a", "--join", peer.gossip(), "--data-dir", data)) {
        agent.cli("register", "--name", "web", "--id", "w1", "--port", "80", "--meta", "k=v");
        eventually(() -> peer.cli("services").out().contains("w1"));
        // Wait for the peers file. Registrations are persisted before the request returns, but
        // peers only shortly after they join.
        Path peers = Path.of(data, "peers");
        eventually(() -> Files.exists(peers) && Files.readString(peers).contains(peer.gossip()));
        agent.kill();
        eventually(() -> !peer.cli("services").out().contains("w1"));
      }
      try (RunningAgent again =
          RunningAgent.start(directory, "a", "--data-dir", data).awaitReady()) {
        assertThat(again.cli("services").out()).contains("w1").contains("k=v");
        eventually(() -> peer.cli("services").out().contains("w1")); // rejoined without --join
        assertThat(again.cli("deregister", "w1").exitCode()).isZero();
        eventually(() -> !peer.cli("services").out().contains("w1"));
      }
    }
  }

  @Test
  @Interop // needs SIGTERM
  void an_announced_restart_changes_neither_the_answers_nor_the_index_of_a_peer()
      throws IOException {
    try (RunningAgent peer = RunningAgent.start(directory, "peer");
        RunningAgent agent =
            RunningAgent.start(
                directory,
                "a",
                "--join",
                peer.gossip(),
                "--leave-on-terminate=false",
                "--restart-grace=30s",
                "--data-dir",
                directory.resolve("data").toString())) {
      agent.cli("register", "--name", "web", "--id", "w1", "--port", "80");
      String health = peer.url("/v1/health/service/web");
      eventually(() -> Http.get(health).contains("w1"));
      HttpResponse<String> before = Http.send("GET", health, "");

      agent.terminate();
      eventually(() -> Http.get(peer.url("/v1/agent/members")).contains("pl_restart"));

      HttpResponse<String> after = Http.send("GET", health, "");
      assertThat(after.body()).isEqualTo(before.body());
      assertThat(after.headers().firstValue("X-Consul-Index"))
          .isPresent()
          .isEqualTo(before.headers().firstValue("X-Consul-Index"));
      assertThat(Http.get(peer.url("/v1/catalog/nodes"))).doesNotContain("pl_restart", "pl_v");
    }
  }

  /** The ports are closed by then, so the wait would prolong every restart. */
  @Test
  void a_stopping_agent_does_not_wait_for_threads_that_never_exit() {
    try (RunningAgent agent = RunningAgent.start(directory, "a", "--log-level", "debug")) {
      assertThat(agent.cli("leave").exitCode()).isZero();
      assertThat(agent.awaitEnd()).isZero();
      assertThat(agent.log())
          .contains("left the cluster")
          .doesNotContain("stopped waiting for threads");
    }
  }

  @Test
  @Interop // needs SIGHUP and POSIX permissions
  void services_follow_the_files_of_the_service_directory() throws IOException {
    String data = directory.resolve("data").toString();
    Path files = Files.createDirectory(directory.resolve("services"));
    Path web = Files.writeString(files.resolve("web.yaml"), "service: {name: web, port: 80}\n");
    Path api = files.resolve("api.json");
    String[] options = {"--data-dir", data, "--service-dir", files.toString()};
    try (RunningAgent agent = RunningAgent.start(directory, "a", options)) {
      eventually(() -> services(agent).contains("127.0.0.1:80 "));
      agent.cli("register", "--name", "by-hand", "--port", "1");
      Files.writeString(api, "{\"service\": {\"name\": \"api\", \"port\": 81}}");
      eventually(() -> services(agent).contains("127.0.0.1:81 "));

      Files.writeString(web, "service: {name: web, prt: 8000}\n");
      eventually(() -> agent.log().contains("web.yaml:1:22: unknown field \"prt\""));
      assertThat(services(agent)).contains("127.0.0.1:80 ").contains("by-hand");

      agent.cli("deregister", "api");
      Files.writeString(web, "service: {name: web, port: 8000}\n");
      hangUp(agent);
      eventually(() -> services(agent).contains("127.0.0.1:8000 "));
      agent.kill();
    }
    try (Stream<Path> kept = Files.list(Path.of(data))) {
      assertThat(kept)
          .isNotEmpty()
          .allMatch(file -> "rw-------".equals(PosixFilePermissions.toString(permissions(file))));
    }
    Files.delete(web);
    try (RunningAgent again = RunningAgent.start(directory, "a", options)) {
      eventually(() -> services(again).contains("api") && !services(again).contains("web"));
      assertThat(services(again)).contains("by-hand");
    }
  }

  private static Set<PosixFilePermission> permissions(Path file) {
    try {
      return Files.getPosixFilePermissions(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String services(RunningAgent agent) {
    return agent.cli("services").out();
  }

  private static void hangUp(RunningAgent agent) {
    ProcessBuilder kill = new ProcessBuilder("kill", "-HUP", Long.toString(agent.pid()));
    assertThat(PacelineJar.finish(kill).exitCode()).isZero();
  }

  private static void eventually(java.util.concurrent.Callable<Boolean> condition) {
    await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(100)).until(condition);
  }

  /**
   * Programs that a shell script starts in the background have SIGINT ignored. The agent must still
   * handle it.
   */
  @Test
  @Interop
  void an_agent_obeys_a_signal_that_its_parent_ignores() {
    List<String> program = new ArrayList<>(List.of("sh", "-c", "trap '' INT; exec \"$@\"", "sh"));
    program.addAll(PacelineJar.program());
    try (RunningAgent agent = RunningAgent.start(program, directory, "deaf")) {
      PacelineJar.finish(new ProcessBuilder("sh", "-c", "kill -INT " + agent.pid()));
      assertThat(agent.awaitEnd()).isZero();
      assertThat(agent.log()).contains("left the cluster");
    }
  }
}
