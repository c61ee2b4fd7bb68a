package io.paceline.examples;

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

/** Follows docs/tutorials/all-together.md in a network namespace. Needs root. */
@Interop
class AllTogetherTutorialIT {
  private final Tutorial page = new Tutorial("docs/tutorials/all-together.md");

  @TempDir Path directory;

  @Test
  void every_step_prints_what_the_page_shows() throws IOException {
    RealProgram.DIG.path();
    try (IsolatedHost laptop = new IsolatedHost();
        Terminal terminal = Terminal.open(directory, laptop)) {
      terminal.run("PATH='" + RealProgram.CONSUL.path().getParent() + "':$PATH");
      page.skip("mvn ");
      Files.createSymbolicLink(directory.resolve("sidecar"), Repository.ROOT.resolve("sidecar"));
      page.save(directory.resolve("AllTogether.java"));

      terminal.run(page.next("consul agent"));
      terminal.run(page.next("AllTogether.java"));
      terminal.repeat(new Step("grep 'member-join: web-node-3' app1.log", ""));
      terminal.repeat(page.next("-p 8600"));
      terminal.repeat(page.next("SRV"));
      terminal.run(page.next("TXT"));
      terminal.run(page.next("PTR"));

      terminal.run(page.next("kill -9 $consul"));
      terminal.run("! wait $consul");
      terminal.repeat(page.next("-p 8602"));

      terminal.run(page.next("kill -9 $app3"));
      terminal.repeat(page.next("-p 8601"));
      terminal.run(page.next("AllTogether.java 4"));
      terminal.repeat(page.next("-p 8601"));
      terminal.repeat(page.next("-p 8602"));
      terminal.repeat(page.next("-p 8604"));

      terminal.run(page.next("consul agent"));
      terminal.repeat(page.next("-p 8600"));
      terminal.run(page.next("kill $app1"));
      page.assertFinished();
    }
  }
}
