package io.paceline.sidecar.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.paceline.testing.Extended;
import io.paceline.testing.Http;
import io.paceline.testing.Ports;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.PacelineJar.Result;
import io.paceline.testing.agent.RunningAgent;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades three agents from the {@link OlderRelease} under traffic, and rolls them back. */
@Extended
@Tag("upgrade")
final class OlderVersionIT {
  /** Registers an instance that is critical unless the stored result of its check is restored. */
  private static final String WEB =
      """
      {"Name": "web", "ID": "web-%1$d", "Port": %1$d, "Tags": ["blue"], "Meta": {"city": "Zürich"},
       "Check": {"TTL": "1h"}}
      """;

  private final List<RunningAgent> agents = new ArrayList<>();
  private final List<List<String>> options = new ArrayList<>();
  private final Set<String> added = new TreeSet<>();

  @TempDir Path directory;

  @AfterEach
  void close() {
    for (RunningAgent agent : agents) {
      agent.close();
      System.out.println(agent.log());
    }
  }

  @Test
  void an_upgrade_and_a_rollback_lose_no_instance_and_no_key() throws IOException {
    Path older = OlderRelease.jar(directory);
    Path key = newKey("first");
    for (int i = 0; i < 3; i++) {
      startWithServices(older, i, key);
    }
    try (SteadyLookups lookups = new SteadyLookups(agents, "blue", "web", Set.of(80, 81, 82))) {
      for (Path jar : List.of(PacelineJar.path(), older)) {
        // The key file stays as it is, so only the data directories have the key in use.
        key = rotate(key, newKey(jar.equals(older) ? "third" : "second"));
        String keys = cli("keys", "list");
        for (int i = 0; i < agents.size(); i++) {
          String step = "n" + i + (jar.equals(older) ? "-rolled-back" : "-upgraded");
          addInstances(step);
          int index = i;
          lookups.duringRestart(index, () -> restart(index, jar));
          awaitAddedInstances();
          assertThat(cli("keys", "list")).as(step).contains("3 of 3").isEqualTo(keys);
          assertThat(Http.get(agents.get(i).url("/v1/agent/service/web-8" + i))).contains("Zürich");
          assertHasServiceOfFile(agents.get(i), jar);
          lookups.verify(step);
        }
      }
    }
    for (RunningAgent agent : agents) {
      assertThat(agent.log()).doesNotContain("member-failed", "[ERROR]");
    }
  }

  /** Starts an agent that has one healthy instance of {@code web}, and one in maintenance. */
  private void startWithServices(Path jar, int index, Path key) throws IOException {
    List<String> own = new ArrayList<>(List.of("--profile", "lan", "--key-file", key.toString()));
    own.addAll(List.of("--data-dir", directory.resolve("data-" + index).toString()));
    own.addAll(List.of("--service-dir", serviceFile(index).getParent().toString()));
    own.addAll(List.of("--skip-leave-on-interrupt", "true", "--leave-on-terminate", "true"));
    own.addAll(List.of("--restart-grace", "1m")); // the upgrade guide's advice for slow hosts
    for (String listener : List.of("--bind", "--dns", "--http")) {
      own.addAll(List.of(listener, "127.0.0.1:" + Ports.free()));
    }
    if (index > 0) {
      // The first agent has no seed, so it depends on its stored peers after a restart.
      own.addAll(List.of("--join", agents.get(0).gossip()));
    }
    options.add(own);
    agents.add(start(index, jar));
    String api = agents.get(index).awaitReady().url("/v1/agent/");
    assertHasServiceOfFile(agents.get(index), jar);
    Http.put(api + "service/register", WEB.formatted(90 + index));
    Http.put(api + "service/maintenance/web-9" + index + "?enable=true", "");
    Http.put(api + "check/pass/service:web-9" + index, "");
    Http.put(api + "service/register", WEB.formatted(80 + index));
    Http.put(api + "check/pass/service:web-8" + index, "");
  }

  private RunningAgent start(int index, Path jar) {
    writeServiceFile(index, jar);
    String[] own = options.get(index).toArray(String[]::new);
    return RunningAgent.start(PacelineJar.byJava(jar), directory, "n" + index, own);
  }

  private Path serviceFile(int index) {
    return directory.resolve("services-" + index).resolve("full.yaml");
  }

  private static boolean readsWeights(Path jar) {
    return jar.equals(PacelineJar.path()) || OlderRelease.readsWeights();
  }

  private void writeServiceFile(int index, Path jar) {
    try (InputStream sample = OlderVersionIT.class.getResourceAsStream("every-field.yaml")) {
      String text = new String(sample.readAllBytes(), UTF_8);
      Files.createDirectories(serviceFile(index).getParent());
      Files.writeString(
          serviceFile(index), readsWeights(jar) ? text : text.replaceFirst("  weights: .*\n", ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertHasServiceOfFile(RunningAgent agent, Path jar) throws IOException {
    String weights = readsWeights(jar) ? "\"Passing\":10,\"Warning\":2" : "\"Passing\":1,";
    await()
        .untilAsserted(
            () ->
                assertThat(Http.get(agent.url("/v1/agent/service/full-1")))
                    .contains(weights, "\"blue\",\"v1\"", "127.0.0.2", "Zürich", "udp", "eu-1a")
                    .contains("\"EnableTagOverride\":true", "\"WarmUp\":\"30s\"", "Drain"));
    String checks = Http.get(agent.url("/v1/agent/checks?filter=ServiceName==full"));
    assertThat(JsonParser.parseString(checks).getAsJsonObject().keySet())
        .contains("ttl", "http", "tcp", "udp", "grpc", "h2ping", "alias");
    assertThat(checks).contains("by hand");
  }

  /** Restarts an agent with SIGINT, as the systemd unit does. */
  private void restart(int index, Path jar) {
    PacelineJar.succeed(new ProcessBuilder("kill", "-INT", Long.toString(agents.get(index).pid())));
    assertThat(agents.get(index).awaitEnd()).isZero();
    agents.set(index, start(index, jar));
    agents.get(index).awaitReady();
  }

  /** Registers an instance on each agent, so that both versions store and replicate new data. */
  private void addInstances(String step) {
    for (RunningAgent agent : agents) {
      String definition = "{\"Name\": \"job\", \"ID\": \"" + step + "\", \"Port\": 1}";
      new CatalogCalls().register(agent, definition);
      added.add(agent.name() + "/" + step + ":1");
    }
    awaitAddedInstances();
  }

  private void awaitAddedInstances() {
    for (RunningAgent agent : agents) {
      await()
          .untilAsserted(() -> assertThat(new CatalogCalls().shown(agent, "job")).isEqualTo(added));
    }
  }

  private Path newKey(String name) {
    Path file = directory.resolve(name + ".key");
    assertThat(PacelineJar.run("keygen", "--file", file.toString()).exitCode()).isZero();
    return file;
  }

  private Path rotate(Path old, Path next) {
    cli("keys", "install", next.toString());
    cli("keys", "use", next.toString());
    cli("keys", "remove", old.toString());
    return next;
  }

  private String cli(String... words) {
    Result result = agents.get(0).cli(words);
    assertThat(result.exitCode()).as("%s", result).isZero();
    return result.out();
  }
}
