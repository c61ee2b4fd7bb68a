package io.paceline.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import io.paceline.testing.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the demo from the repository root, as described in the README. */
class DemoIT {
  private static final String DEMO = "examples/demo/target/paceline-demo.jar";

  @TempDir Path directory;

  @Test
  void demo_shows_two_instances_and_then_the_survivor_and_leaves_no_process() throws IOException {
    try (Shell shell = new Shell(directory, Map.of())) {
      Shell.Job demo = shell.java("-jar", DEMO);
      demo.awaitOutput("peer-2 is up");
      List<ProcessHandle> peers = demo.process().descendants().toList();
      String[] halves = demo.awaitExit(0).split("was killed");
      assertThat(peers).isNotEmpty().noneMatch(ProcessHandle::isAlive);
      assertThat(halves).hasSize(2);
      assertThat(halves[0]).contains("$ dig @127.0.0.1").contains(" 8081 ").contains(" 8082 ");
      assertThat(halves[1]).contains("the answer is").contains(" 8081 ").doesNotContain(" 8082 ");
      assertThat(halves[0]).containsPattern("srv-port=8082\" \"path=/cart/v2\"");
      assertThat(halves[1]).containsPattern("srv-port=8081.*path=/cart").doesNotContain("/v2");
    }
  }

  @Test
  @Interop
  void demo_keeps_running_and_the_commands_that_it_prints_work() throws IOException {
    RealProgram.CURL.path();
    RealProgram.DIG.path();
    try (Shell shell = new Shell(directory, Map.of())) {
      String out = shell.java("-jar", DEMO, "--keep-running").awaitOutput("--node peer-4");
      assertThat(shell.run(command(out, "a service by DNS"))).contains(" 8081 ");
      assertThat(shell.run(command(out, "by HTTP"))).contains("\"Port\":8081");
      assertThat(shell.run(command(out, "why peer-3 failed"))).contains("crashed");
      shell.start(command(out, "a fourth peer")).awaitOutput("joined through");
    }
  }

  /** The command that the demo printed for this purpose. */
  private static String command(String out, String purpose) {
    Matcher line = Pattern.compile("  " + purpose + " +(.*)").matcher(out);
    assertThat(line.find()).as(purpose).isTrue();
    return line.group(1);
  }
}
