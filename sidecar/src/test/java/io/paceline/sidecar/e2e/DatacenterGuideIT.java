package io.paceline.sidecar.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.testing.Interop;
import io.paceline.testing.MarkdownPage;
import io.paceline.testing.RealProgram;
import io.paceline.testing.agent.PacelineJar;
import io.paceline.testing.agent.PacelineJar.Result;
import io.paceline.testing.agent.RunningAgent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands from the datacenter linking guide against the packaged jar, with one agent per
 * datacenter.
 */
@Interop
class DatacenterGuideIT {
  @TempDir Path directory;

  private final MarkdownPage linkGuide = MarkdownPage.read("docs/how-to/link-datacenters.md");

  private final List<RunningAgent> agents = new ArrayList<>();

  @AfterEach
  void stop() {
    agents.forEach(RunningAgent::close);
  }

  @Test
  void datacenters_are_linked_rotated_unlinked_and_linked_again() {
    List<String> link = linkGuide.blocks("Link two datacenters", "sh");
    String list = link.get(3);
    shell(link.get(0));
    RunningAgent paris = start("p", link.get(1));
    RunningAgent berlin = start("b", link.get(2));
    awaitListed(paris, list, "berlin +linked");

    shell(linkGuide.block("Renew the certificates", "sh"));
    linkGuide.blocks("Replace the CA", "sh").forEach(this::shell);
    await().until(() -> paris.log().contains("reloaded TLS files"));
    awaitListed(paris, list, "berlin +linked");

    berlin.terminate();
    berlin.awaitEnd();
    // Pass a join address, so that only the datacenter list prevents the gateways from linking.
    String remove = linkGuide.block("Add, remove or rename a datacenter", "sh");
    RunningAgent refusing = start("b", remove + " --wan-join " + paris.wan());
    awaitListed(refusing, list, "\\A(?!.*paris +(linked|stale)).*problem.*does not list paris");

    refusing.terminate();
    refusing.awaitEnd();
    RunningAgent relinked = start("b", link.get(2));
    awaitListed(relinked, list, "paris +linked");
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
    RunningAgent agent = RunningAgent.start(directory, name, words(options));
    agents.add(agent);
    return agent;
  }

  private static String cli(RunningAgent agent, String command) {
    return agent.cli(words(command.replace("paceline ", ""))).out();
  }

  /** Splits a command into words. Handles backslash line continuations, but not quoting. */
  private static String[] words(String command) {
    return command.replace("\\\n", " ").strip().split("\\s+");
  }

  private static void awaitListed(RunningAgent agent, String command, String pattern) {
    await()
        .untilAsserted(
            () ->
                assertThat(cli(agent, command))
                    .contains("local")
                    .containsPattern(Pattern.compile(pattern, Pattern.DOTALL)));
  }
}
