package io.paceline.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs short-lived programs and captures their output. */
public final class Output {
  private static final long EXIT_TIMEOUT_SECONDS = 180;

  private Output() {}

  /** Runs a program to completion and returns its output. */
  public static String of(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    CompletableFuture<Process> end =
        process.onExit().orTimeout(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    // Kill a hung process to unblock the read below. Using the process handle keeps the output
    // stream open.
    end.exceptionally(late -> kill(process));
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (end.isCompletedExceptionally()) {
      throw new IOException(command + " does not end; it printed: " + output);
    }
    return output;
  }

  private static Process kill(Process process) {
    process.toHandle().destroyForcibly();
    return process;
  }
}
