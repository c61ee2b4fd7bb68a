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
 * Runs the commands of the guides that link and unlink datacenters with the packaged jar, one agent
 * for each datacenter.
 */
@Interop
class DatacenterGuideIT {
  @TempDir Path directory;

  private final MarkdownPage linkGuide = MarkdownPage.read("docs/how-to/link-datacenters.md");
  private final MarkdownPage unlinkGuide = MarkdownPage.read("docs/how-to/unlink-a-datacenter.md");
  private final List<RunningAgent> agents = new ArrayList<>();

  @AfterEach
  void stop() {
    agents.forEach(RunningAgent::close);
  }

  @Test
  void datacenters_are_linked_rotated_renamed_shut_down_unlinked_and_linked_again() {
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

    // The link of the old CA is closed about now, so berlin may be unable to say goodbye.
    // Paris then recognizes the pool by the identity in its data directory.
    berlin.terminate();
    berlin.awaitEnd();
    List<String> rename = unlinkGuide.blocks("Rename a datacenter", "sh");
    shell(rename.get(0));
    RunningAgent munich = start("b", rename.get(1));
    awaitListed(paris, list, "\\A(?!.*berlin).*munich +linked");

    cli(munich, unlinkGuide.block("Shut a datacenter down", "sh"));
    assertThat(munich.awaitEnd()).isZero();
    awaitListed(paris, list, "\\A(?!.*munich +(linked|stale))");

    // With a join address, only the option can be what keeps the two apart.
    List<String> unlink = unlinkGuide.blocks("Unlink a datacenter", "sh");
    RunningAgent refusing = start("u", unlink.get(0) + " --wan-join " + paris.wan());
    awaitListed(refusing, unlink.get(1), "\\A(?!.*paris +linked).*problem.*unlinked");

    refusing.terminate();
    refusing.awaitEnd();
    RunningAgent relinked = start("u", unlinkGuide.block("Link it again", "sh"));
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

  /** Splits a command without quotes, whose lines may be continued by a backslash. */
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
