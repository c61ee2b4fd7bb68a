package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the status page and the commands know of failures after their agent has restarted. */
@Interop
class PageRestartIT extends PageFixture {
  @Test
  void a_restarted_agent_says_since_when_it_watches_and_misses_no_peer_that_was_alive()
      throws IOException {
    Path services = Files.createDirectory(directory.resolve("services"));
    String[] options =
        restartable("r", "--join", agent.gossip(), "--service-dir", services.toString());
    CatalogCalls api = new CatalogCalls();
    api.register(agent, "{\"Name\": \"sick\", \"Check\": {\"TTL\": \"1h\"}}");
    try (RunningAgent before = RunningAgent.start(directory, "r", options);
        RunningAgent gone = RunningAgent.start(directory, "gone", joining(before))) {
      awaitSaved(before, "peers", gone.name());
      await().until(() -> agent.cli("members").out().contains(gone.name()));
      before.kill();
      gone.kill();
    }
    await().until(() -> agent.cli("members", "--status", "failed").out().contains("gone"));

    try (RunningAgent after = RunningAgent.start(directory, "r", options)) {
      open(after, "#/");
      browser.awaitText(".troubles", text -> text.matches("sick has .* first seen at .*"));
      assertThat(browser.text(".verdict"))
          .containsPattern("r has been watching since .*\\d\\d:\\d\\d:\\d\\d")
          .contains("1 problem")
          .doesNotContain("gone");
      assertThat(status(after, HEALTHY))
          .containsPattern("Watching: +since 20")
          .doesNotContain("gone");
      assertThat(why(after, "sick")).contains("first seen");

      Files.writeString(services.resolve("pay.yaml"), "service: {name: pay, prot: 80}");
      browser.go("#/services/pay");
      browser.awaitText(
          "main", text -> text.contains("not registered") && text.contains("pay.yaml"));
      assertThat(why(after, "pay")).contains("pay.yaml:1:");
      assertThat(status(after, UNHEALTHY)).contains("pay.yaml:1:");
      browser.open("about:blank");
      after.cli("leave");
    }
    agent.cli("force-leave", "--prune", "gone");
    api.deregister(agent, "sick");
    open("#/");
    browser.awaitText("h1", "No problems"::equals);
  }

  @Test
  void a_failure_outlasts_a_rolling_restart_until_force_leave_on_any_agent() throws IOException {
    String[] ofFirst = restartable("k1");
    try (RunningAgent first = RunningAgent.start(directory, "k1", ofFirst);
        RunningAgent second =
            RunningAgent.start(directory, "k2", restartable("k2", "--join", first.gossip()))) {
      try (RunningAgent dead = RunningAgent.start(directory, "dead", joining(first))) {
        dead.cli("register", "--name", "batch", "--port", "1");
        await().until(() -> second.cli("services").out().contains("batch"));
        dead.kill();
      }
      awaitSaved(first, "failed-peers", "dead");
      awaitSaved(second, "failed-peers", "dead");
      open(first, "#/");
      browser.awaitText(".troubles", text -> text.startsWith("dead failed"));
      Object failedSince = problemTime();
      browser.open("about:blank");

      second.restart(); // leaves and rejoins
      first.kill();
      try (RunningAgent again = RunningAgent.start(directory, "k1", ofFirst).awaitReady()) {
        open(again, "#/");
        browser.awaitText(
            ".verdict.critical", text -> text.matches("(?s)1 problem\\s+2 members.*"));
        assertThat(browser.text(".troubles")).startsWith("dead failed");
        assertThat(problemTime()).isEqualTo(failedSince);
        browser.click(".troubles a");
        browser.awaitText("h1", text -> text.matches("(?s)dead\\s+failed\\s+since.*"));
        browser.go("#/services/batch");
        browser.awaitText("main", text -> text.contains("dead failed before this agent restarted"));
        assertThat(why(again, "dead")).contains("dead failed at " + inSeconds(failedSince));
        for (RunningAgent restarted : List.of(again, second)) {
          assertThat(status(restarted, HEALTHY)).contains("1 failed (dead)");
          assertThat(restarted.cli("members").out()).doesNotContain("dead");
        }

        assertThat(second.cli("force-leave", "dead").exitCode()).isZero();
        browser.go("#/");
        browser.awaitText("h1", "No problems"::equals);
        assertThat(second.cli("force-leave", "dead").err()).contains("knows no member");
        second.restart();
        assertThat(status(second, HEALTHY)).doesNotContain("dead");
        browser.open("about:blank");
      }
    }
  }

  @Test
  void a_failure_that_ended_while_the_agent_was_down_is_no_problem() {
    try (RunningAgent seed = RunningAgent.start(directory, "seed")) {
      String[] options = restartable("away", "--join", seed.gossip());
      String[] reused = joining(seed, "--bind", "127.0.0.1:" + Ports.free());
      try (RunningAgent away = RunningAgent.start(directory, "away", options)) {
        for (String name : List.of("back", "replaced", "forced")) {
          String[] own = name.equals("replaced") ? reused : joining(seed);
          try (RunningAgent peer = RunningAgent.start(directory, name, own)) {
            awaitSaved(away, "peers", name);
            peer.kill();
          }
          awaitSaved(away, "failed-peers", name);
        }
        away.kill();
      }
      assertThat(seed.cli("force-leave", "forced").exitCode()).isZero();
      try (RunningAgent _ = RunningAgent.start(directory, "back", joining(seed));
          RunningAgent _ = RunningAgent.start(directory, "successor", reused);
          RunningAgent again = RunningAgent.start(directory, "away", options)) {
        open(again, "#/");
        browser.awaitText(".verdict", text -> text.matches("(?s)No problems\\s+4 members.*"));
        browser.open("about:blank");
      }
    }
  }

  @Test
  void with_consul_a_failure_from_before_the_restart_is_one_problem() throws IOException {
    try (ConsulProcess consul = ConsulProcess.startDev();
        RunningAgent c3 =
            RunningAgent.start(directory, "c3", restartable("c3", "--consul", consul.http()));
        RunningAgent c4 =
            RunningAgent.start(directory, "c4", joining(c3, "--consul", consul.http()))) {
      c4.cli("register", "--name", "batch", "--port", "1");
      open(c3, "#/services/batch");
      browser.awaitText("main", text -> text.contains("batch is healthy"));
      browser.open("about:blank");
      c4.kill();
      awaitSaved(c3, "failed-peers", "c4");
      await().until(() -> status(c3, HEALTHY).contains("1 service down (batch)"));
      // After the restart, only the end of c4's session would tell c3 to mark the node.
      await().until(() -> consul.get("/v1/health/state/critical").contains("c4:liveness"));

      c3.restart();
      open(c3, "#/");
      browser.awaitText(
          ".troubles",
          text ->
              text.matches("c4 failed; 1 service has an instance there \\(batch\\) · since .*"));
      browser.go("#/members/c4");
      browser.awaitText("h1", text -> text.matches("(?s)c4\\s+failed\\s+since.*"));
      browser.open("about:blank");
    }
  }

  /** Adds the options with which an agent keeps its data and its addresses across a restart. */
  private static String[] restartable(String name, String... options) {
    List<String> all = new ArrayList<>(List.of(options));
    all.addAll(List.of("--data-dir", directory.resolve(name + ".data").toString()));
    all.addAll(List.of("--bind", "127.0.0.1:" + Ports.free()));
    all.addAll(List.of("--http", "127.0.0.1:" + Ports.free()));
    return all.toArray(String[]::new);
  }

  private static void awaitSaved(RunningAgent by, String file, String peer) {
    Path path = directory.resolve(by.name() + ".data").resolve(file);
    await().until(() -> Files.exists(path) && Files.readString(path).contains(" " + peer));
  }
}
