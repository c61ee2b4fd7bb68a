package io.paceline.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Programs that end by themselves, and what they print. */
public final class Output {
  private static final long END_SECONDS_MAX = 180;

  private Output() {}

  /** Runs a program to its end and returns what it printed. */
  public static String of(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    CompletableFuture<Process> end = process.onExit().orTimeout(END_SECONDS_MAX, TimeUnit.SECONDS);
    // or there would be no end to read to; by its handle, which leaves the stream open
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
