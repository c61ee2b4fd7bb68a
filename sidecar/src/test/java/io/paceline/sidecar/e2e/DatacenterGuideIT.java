package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.sidecar.e2e.PacelineJar.Result;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/how-to/link-datacenters.md with the packaged jar, one agent for each
 * datacenter.
 */
@Interop
class DatacenterGuideIT {
  private static final Path GUIDE = Path.of("../docs/how-to/link-datacenters.md");

  @TempDir Path directory;

  private final List<RunningAgent> agents = new ArrayList<>();

  @AfterEach
  void stop() {
    agents.forEach(RunningAgent::close);
  }

  @Test
  void datacenters_are_linked_rotated_unlinked_renamed_and_shut_down() throws IOException {
    List<String> link = commands("## Link two", "## Share");
    shell(link.get(0));
    RunningAgent paris = start("p", link.get(1));
    RunningAgent berlin = start("b", link.get(2));
    awaitListed(paris, link.get(3), "berlin +linked");

    commands("## Renew", "## Unlink").forEach(this::shell);
    await().atMost(Duration.ofMinutes(1)).until(() -> paris.log().contains("reloaded TLS files"));
    awaitListed(paris, link.get(3), "berlin +linked");

    // The link of the old CA is closed about now, so berlin may be unable to say goodbye. Paris
    // then
    // recognizes the pool by the identity in its data directory.
    berlin.terminate();
    berlin.awaitEnd();
    List<String> rename = commands("**Rename it", "## Beside");
    shell(rename.get(0));
    RunningAgent munich = start("b", rename.get(1));
    awaitListed(paris, link.get(3), "\\A(?!.*berlin).*munich +linked");

    cli(munich, commands("**Shut it down", "**Rename it").get(0));
    assertThat(munich.awaitEnd()).isZero();
    awaitListed(paris, link.get(3), "\\A(?!.*munich +(linked|stale))");

    String unlink = commands("**Unlink it", "**Shut it down").get(0);
    RunningAgent refusing = start("u", unlink + " --join-wan " + paris.wan());
    awaitListed(refusing, link.get(3), "\\A(?!.*paris +linked).*problem.*unlinked");
  }

  /** The indented lines between two marks. */
  private static List<String> commands(String from, String to) throws IOException {
    String guide = Files.readString(GUIDE);
    return guide
        .substring(guide.indexOf(from), guide.indexOf(to))
        .lines()
        .filter(line -> line.startsWith("    "))
        .map(String::strip)
        .toList();
  }

  private void shell(String command) {
    String function = "program=(\"$@\"); paceline() { \"${program[@]}\" \"$@\"; }; ";
    List<String> words =
        new ArrayList<>(List.of(RealProgram.BASH.path().toString(), "-c", function + command, "-"));
    words.addAll(PacelineJar.program());
    Result result = PacelineJar.finish(PacelineJar.process(words).directory(directory.toFile()));
    assertThat(result.exitCode()).as("%s: %s", command, result.err()).isZero();
  }

  private RunningAgent start(String name, String command) {
    String options =
        command.replace("paceline agent ", "").replace("certs/", directory + "/certs/")
            + " --wan-bind 127.0.0.1:0 --wan-verify-names --data-dir "
            + directory.resolve(name);
    if (!agents.isEmpty()) {
      options = options.replace("gateways.paris.example.com", agents.get(0).wan());
    }
    RunningAgent agent = RunningAgent.start(directory, name, options.split(" "));
    agents.add(agent);
    return agent;
  }

  private static String cli(RunningAgent agent, String command) {
    return InProcessCommand.run(agent, command.replace("paceline ", "").split(" ")).out();
  }

  private static void awaitListed(RunningAgent agent, String command, String pattern) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(cli(agent, command))
                    .contains("local")
                    .containsPattern(Pattern.compile(pattern, Pattern.DOTALL)));
  }
}
