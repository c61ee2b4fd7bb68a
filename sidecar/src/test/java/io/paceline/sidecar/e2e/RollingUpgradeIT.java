package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts agents one at a time, as in a rolling upgrade. Set the cluster size with, for example,
 * {@code -Dpaceline.members=10}.
 */
@Interop // needs SIGTERM
final class RollingUpgradeIT {
  private static final int MEMBERS = Integer.getInteger("paceline.members", 3);
  private static final int SERVICES = 20;

  private final CatalogCalls api = new CatalogCalls();
  private final List<RunningAgent> agents = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void close() {
    agents.forEach(RunningAgent::close);
  }

  @Test
  void two_rolling_restarts_cause_no_false_failure_and_lose_no_record() {
    Set<String> all = startAll();
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < MEMBERS; i++) {
        long before = failuresOfOthers(i);
        roll(i, all);
        assertThat(failuresOfOthers(i)).as("failures while n%d restarts", i).isEqualTo(before);
      }
    }
  }

  /** Counts the member failures in all agents' logs, ignoring failures of the given member. */
  private long failuresOfOthers(int index) {
    return agents.stream()
        .flatMap(agent -> agent.log().lines())
        .filter(line -> line.contains("member-failed: ") && !line.contains(": n" + index + " "))
        .count();
  }

  /**
   * Starts all agents, registers their instances, and returns those instances once every agent
   * lists them.
   */
  private Set<String> startAll() {
    Set<String> all = new TreeSet<>();
    for (int i = 0; i < MEMBERS; i++) {
      agents.add(start(i));
      for (int s = 0; s < SERVICES; s++) {
        api.register(agents.get(i), "s" + i + "-" + s, 1 + s);
        all.add("n" + i + "/s" + i + "-" + s + ":" + (1 + s));
      }
    }
    awaitAll(all);
    return all;
  }

  private RunningAgent start(int index) {
    List<String> options = new ArrayList<>();
    options.addAll(List.of("--data-dir", directory.resolve("data-" + index).toString()));
    if (!agents.isEmpty()) {
      options.addAll(List.of("--join", agents.get(index == 0 ? 1 : 0).gossip()));
    }
    return RunningAgent.start(directory, "n" + index, options.toArray(String[]::new)).awaitReady();
  }

  /** Gracefully restarts one agent. Its peers must keep showing all other instances meanwhile. */
  private void roll(int index, Set<String> all) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeIf(shown -> shown.startsWith("n" + index + "/"));
    agents.get(index).terminate();
    agents.get(index).awaitEnd();
    agents.set(index, start(index));
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> {
              for (RunningAgent other : agents) {
                if (other != agents.get(index)) {
                  assertThat(api.shown(other)).containsAll(rest);
                }
              }
              return agents.stream().allMatch(agent -> api.shown(agent).equals(all));
            });
  }

  private void awaitAll(Set<String> all) {
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> agents.stream().allMatch(agent -> api.shown(agent).equals(all)));
  }
}
