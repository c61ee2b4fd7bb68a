package io.paceline.simulator.swarm;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of running one seed.
 *
 * @param arguments the command-line arguments that replay the run
 * @param plan the generated settings and faults
 * @param virtualTime the virtual time that actually elapsed
 * @param agreedAfter the time from the last fault or change to convergence
 * @param failure the violated invariant, or null
 */
public record SwarmReport(
    long seed,
    String arguments,
    String plan,
    Duration virtualTime,
    Duration agreedAfter,
    long events,
    long traceHash,
    @Nullable Throwable failure) {

  public boolean passed() {
    return failure == null;
  }

  /** The command that replays this run. */
  public String replayCommand() {
    return "java -jar tools/simulator/target/simulator.jar " + arguments;
  }

  /** The human-readable report. */
  public String text() {
    if (failure == null) {
      return String.format(
          Locale.ROOT,
          "seed %d passed: %d events in %d virtual seconds, agreement %.1f s after the last change",
          seed,
          events,
          virtualTime.toSeconds(),
          agreedAfter.toMillis() / 1e3);
    }
    StringWriter text = new StringWriter();
    text.append("seed " + seed + " FAILED: " + failure.getMessage() + "\n");
    if (failure.getCause() != null) {
      failure.getCause().printStackTrace(new PrintWriter(text));
    }
    text.append("  drawn:  " + plan + "\n  replay: " + replayCommand());
    return text.toString();
  }

  /** The hash as 16 hexadecimal digits. */
  public String traceHashText() {
    return String.format(Locale.ROOT, "%016x", traceHash);
  }
}
