package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.RealProgram;
import java.io.IOException;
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
 * Processes are restarted one by one, as an operator does it: as the same version, or as another
 * one. {@code -Dpaceline.members=10} restarts as many as the requirements say.
 */
final class RollingUpgradeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final int MEMBERS = Integer.getInteger("paceline.members", 3);
  private static final int SERVICES = 20;

  private final CatalogApi api = new CatalogApi();
  private final List<RunningAgent> agents = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void close() {
    agents.forEach(RunningAgent::close);
  }

  @Test
  void rolling_upgrade_and_rollback_lose_no_record() {
    List<String> earlier = PacelineJar.byJava(RealProgram.PREVIOUS.pathIfInHistory());
    Set<String> all = startAll(earlier);
    for (List<String> program : List.of(PacelineJar.program(), earlier)) {
      for (int i = 0; i < MEMBERS; i++) {
        roll(i, program, all);
      }
    }
  }

  @Test
  void an_earlier_release_shows_all_services_of_an_owner_but_the_large_one() throws IOException {
    agents.add(start(PacelineJar.program(), 0));
    for (String body :
        List.of(
            "{'Name':'web','ID':'large','Tags':['" + "x".repeat(20_000) + "']}",
            "{'Name':'web','ID':'small','Port':1,"
                + "'TaggedAddresses':{'wan':{}},'Check':{'AliasNode':'n0'}}")) {
      assertThat(
              HttpExchange.ask(
                      agents.get(0).http(),
                      "PUT /v1/agent/service/register",
                      body.replace('\'', '"'))
                  .status())
          .isEqualTo(200);
    }
    agents.add(start(PacelineJar.byJava(RealProgram.PREVIOUS.pathIfInHistory()), 1));
    await().atMost(PATIENCE).until(() -> api.shown(agents.get(1)), Set.of("n0/small:1")::equals);
  }

  @Test
  void two_rolling_restarts_cause_no_false_failure_and_lose_no_record() {
    Set<String> all = startAll(PacelineJar.program());
    for (int round = 0; round < 2; round++) {
      for (int i = 0; i < MEMBERS; i++) {
        long before = failuresOfOthers(i);
        roll(i, PacelineJar.program(), all);
        assertThat(failuresOfOthers(i)).as("failures while n%d restarts", i).isEqualTo(before);
      }
    }
  }

  /** The number of logged failures of members other than this one. */
  private long failuresOfOthers(int index) {
    return agents.stream()
        .flatMap(agent -> agent.log().lines())
        .filter(line -> line.contains("member-failed: ") && !line.contains(": n" + index + " "))
        .count();
  }

  /** Returns what each of them shows then. */
  private Set<String> startAll(List<String> program) {
    Set<String> all = new TreeSet<>();
    for (int i = 0; i < MEMBERS; i++) {
      agents.add(start(program, i));
      for (int s = 0; s < SERVICES; s++) {
        api.register(agents.get(i), "s" + i + "-" + s, 1 + s);
        all.add("n" + i + "/s" + i + "-" + s + ":" + (1 + s));
      }
    }
    awaitAll(all);
    return all;
  }

  private RunningAgent start(List<String> program, int index) {
    List<String> options = new ArrayList<>();
    options.addAll(List.of("--data-dir", directory.resolve("data-" + index).toString()));
    if (!agents.isEmpty()) {
      options.addAll(List.of("--join", agents.get(index == 0 ? 1 : 0).gossip()));
    }
    return RunningAgent.start(program, directory, "n" + index, options.toArray(String[]::new));
  }

  /** It leaves, and starts again as the other version. The others show the rest all the time. */
  private void roll(int index, List<String> program, Set<String> all) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeIf(shown -> shown.startsWith("n" + index + "/"));
    agents.get(index).terminate();
    agents.get(index).awaitEnd();
    agents.set(index, start(program, index));
    await()
        .atMost(PATIENCE)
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
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> agents.stream().allMatch(agent -> api.shown(agent).equals(all)));
  }
}
