package io.paceline.sidecar.agent;

import io.paceline.catalog.internal.probe.CheckSource;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.common.internal.concurrent.Subprocess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Runs a program as a health check, like Consul's {@code CheckMonitor}. Exit status 0 is passing, 1
 * is a warning, and anything else is critical. When the check times out, the registry interrupts
 * the call, killing the program and its descendants.
 *
 * <p>Only {@link DefinitionFile} creates script checks. The registry treats them as opaque
 * callbacks that are never persisted or transmitted, so commands cannot be injected through the
 * network or the data directory.
 */
record ScriptCheck(List<String> command) implements Callable<CheckResult>, CheckSource.Script {
  private static final int MAX_OUTPUT_BYTES = 4096;

  ScriptCheck {
    Subprocess.requireEncodable(command);
  }

  @Override
  public CheckResult call() throws IOException, InterruptedException, Aborted {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int status =
        Subprocess.run(
            new ProcessBuilder(command).redirectErrorStream(true),
            chunk ->
                output.write(chunk, 0, Math.min(chunk.length, MAX_OUTPUT_BYTES - output.size())));
    // Ctrl-C, and many supervisors, send the agent's signal to the script too.
    if (StopSignal.arrivesWithin(signalLag(status))) {
      throw new Aborted();
    }
    String text = output.toString(StandardCharsets.UTF_8);
    return switch (status) {
      case 0 -> CheckResult.passing(text);
      case 1 -> CheckResult.warning(text);
      default -> CheckResult.critical(text);
    };
  }

  /**
   * Returns how long to wait for the agent's own signal, because a script can exit before the JVM
   * has run its handler. A status above 128 means a signal, but a script that traps it may exit
   * with any error.
   */
  private static Duration signalLag(int status) {
    return Duration.ofMillis(status == 0 ? 0 : status > 128 ? 1_000 : 100);
  }
}
