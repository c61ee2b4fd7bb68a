package io.paceline.sidecar.agent;

import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.probe.CheckSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program as a health check (Consul: {@code CheckMonitor}). Exit status 0 passes, 1 is a
 * warning, and any other is critical. The registry interrupts the call at the check's timeout,
 * which kills the program and its descendants.
 *
 * <p>Only {@link DefinitionFile} creates one. To the registry it is a callback, which has no stored
 * or transmitted form, so neither the network nor the data directory can supply a command.
 */
record ScriptCheck(List<String> command) implements Callable<CheckResult>, CheckSource.Script {
  private static final int OUTPUT_BYTES_MAX = 4096;
  private static final long POLL_MILLIS = 20;

  /**
   * Polls the output, because a blocking read ignores interrupts and a child may keep the pipe
   * open.
   */
  @Override
  public CheckResult call() throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    InputStream pipe = process.getInputStream();
    try {
      process.getOutputStream().close();
      ByteArrayOutputStream output = new ByteArrayOutputStream();
      for (boolean ended = false; !ended; ) {
        ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        byte[] bytes = pipe.readNBytes(pipe.available());
        output.write(bytes, 0, Math.min(bytes.length, OUTPUT_BYTES_MAX - output.size()));
      }
      String text = output.toString(StandardCharsets.UTF_8);
      return switch (process.exitValue()) {
        case 0 -> CheckResult.passing(text);
        case 1 -> CheckResult.warning(text);
        default -> CheckResult.critical(text);
      };
    } finally {
      List<ProcessHandle> descendants =
          process.isAlive() ? process.descendants().toList() : List.of();
      process.destroyForcibly(); // This also closes the pipe.
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
