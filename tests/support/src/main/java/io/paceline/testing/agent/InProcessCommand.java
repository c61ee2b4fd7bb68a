package io.paceline.testing.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.testing.agent.PacelineJar.Result;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

/**
 * Runs CLI commands in-process, because starting a JVM per command would dominate the test time.
 * Commands run one at a time because they redirect standard output.
 */
final class InProcessCommand {
  /**
   * The CLI's main class. It is loaded reflectively to avoid a dependency cycle, since the
   * sidecar's tests depend on this module.
   */
  private static final String COMMAND = "io.paceline.sidecar.cli.PacelineCommand";

  private InProcessCommand() {}

  static synchronized Result run(List<String> words) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
    ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(outBytes, true, UTF_8));
    System.setErr(new PrintStream(errBytes, true, UTF_8));
    try {
      int exitCode = (int) Class.forName(COMMAND).getMethod("run", List.class).invoke(null, words);
      return new Result(
          exitCode,
          PacelineJar.text(outBytes.toByteArray()),
          PacelineJar.text(errBytes.toByteArray()));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("could not run " + COMMAND, e);
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }
}
