package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.examples.Tutorial.Step;
import io.paceline.testing.Interop;
import io.paceline.testing.IsolatedHost;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/tutorials/agents.md on hosts simulated with namespaces. Needs root. */
@Interop
class AgentsTutorialIT {
  private final Tutorial page = new Tutorial("docs/tutorials/agents.md");

  /** The hosts share this directory, so no files have to be copied between them. */
  @TempDir Path directory;

  @Test
  void every_step_prints_what_the_page_shows() throws IOException {
    RealProgram.DIG.path();
    RealProgram.CURL.path();
    try (IsolatedHost firstHost = new IsolatedHost();
        IsolatedHost secondHost = new IsolatedHost();
        Terminal first = Terminal.open(directory, firstHost);
        Terminal second = Terminal.open(directory, secondHost)) {
      firstHost.connect(secondHost, "eth0");
      firstHost.ip("address add 10.0.0.1/24 dev eth0");
      secondHost.ip("address add 10.0.0.2/24 dev eth0");

      page.skip("mvn ");
      Files.createSymbolicLink(
          directory.resolve("paceline.jar"),
          Repository.ROOT.resolve("sidecar/target/paceline.jar"));
      Step alias = page.next("alias ");
      first.run(alias);
      second.run(alias);
      first.run(page.next("keygen"));
      page.skip("scp ");

      Step startFirst = page.next("--node first");
      Step firstIsUp = page.next("is up");
      first.run(startFirst);
      first.repeat(firstIsUp);
      second.run(page.next("--node second"));
      second.repeat(page.next("joined through"));
      second.repeat(page.next("members"));

      Step register = page.next("register");
      first.run(register);
      second.repeat(page.next("SRV"));
      second.repeat(page.next("TXT"));
      second.repeat(page.next("web.service.consul A"));
      assertThat(second.run("curl -fsSL http://127.0.0.1:8500/")).contains("<html");

      second.run(page.next("register"));
      second.repeat(page.next("SRV"));
      first.run(page.next("kill -9"));
      second.repeat(page.next("SRV"));
      second.repeat(page.next("members"));
      second.repeat(page.next("why"));
      Step leave = page.next("leave");
      second.run(leave);

      // The variant with one machine.
      try (Terminal beside = Terminal.open(directory, firstHost)) {
        first.run("wait; rm first.log");
        first.run(startFirst);
        first.repeat(firstIsUp);
        beside.run(alias);
        beside.run(page.next("--join localhost"));
        first.run(register);
        beside.repeat(page.next("dig "));
        beside.run("until grep -q 'is up' second.log; do sleep 0.1; done");
        beside.run(leave);
        assertThat(first.run("paceline members")).containsPattern("first .* alive");
      }
      page.assertFinished();
    }
  }
}
