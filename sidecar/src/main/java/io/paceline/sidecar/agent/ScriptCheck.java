package io.paceline.sidecar.agent;

import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.probe.CheckSource;
import io.paceline.common.concurrent.Subprocess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Runs a program as a health check (Consul: {@code CheckMonitor}). Exit status 0 passes, 1 is a
 * warning, and any other is critical. The registry interrupts the call at the check's timeout,
 * which kills the program and its descendants.
 *
 * <p>Only {@link DefinitionFile} creates script checks. The registry sees each one as a callback,
 * which has no stored or transmitted form, so neither the network nor the data directory can supply
 * a command.
 */
record ScriptCheck(List<String> command) implements Callable<CheckResult>, CheckSource.Script {
  private static final int OUTPUT_BYTES_MAX = 4096;

  @Override
  public CheckResult call() throws IOException, InterruptedException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status =
        Subprocess.run(
            new ProcessBuilder(command).redirectErrorStream(true),
            chunk ->
                output.write(chunk, 0, Math.min(chunk.length, OUTPUT_BYTES_MAX - output.size())));
    String text = output.toString(StandardCharsets.UTF_8);
    return switch (status) {
      case 0 -> CheckResult.passing(text);
      case 1 -> CheckResult.warning(text);
      default -> CheckResult.critical(text);
    };
  }
}
