package io.paceline.sidecar.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.sidecar.cli.PacelineCommand;
import io.paceline.sidecar.e2e.PacelineJar.Result;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

/**
 * Runs a CLI command in this process, because starting a JVM for each would dominate the test time.
 * It redirects standard output, so only one command runs at a time.
 */
final class InProcessCommand {
  private InProcessCommand() {}

  static synchronized Result run(List<String> words) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
    ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(outBytes, true, UTF_8));
    System.setErr(new PrintStream(errBytes, true, UTF_8));
    try {
      int exitCode = PacelineCommand.run(words);
      return new Result(
          exitCode,
          PacelineJar.text(outBytes.toByteArray()),
          PacelineJar.text(errBytes.toByteArray()));
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }
}
