package io.paceline.benchmarks.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.scale.FleetRun;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Prints the measurements quoted in docs/benchmarks.md. See {@code tools/benchmarks/scale/fleet}.
 */
public final class FleetReport {
  private static final long SEED = 1;

  private FleetReport() {}

  /** Runs the report sections named by the arguments, such as {@code drain=1000}. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    for (String part : arguments) {
      if (!part.matches("[a-z]+=[1-9]\\d+")) {
        throw new IllegalArgumentException(
            "expected PART=SIZE with a size of at least 10, got " + part);
      }
      int size = Integer.parseInt(part.substring(part.indexOf('=') + 1));
      String result =
          switch (part.substring(0, part.indexOf('='))) {
            case "rollout" -> text(new FleetRun(SEED, size).rollout(1));
            case "sockets" -> text(SocketRollout.run(size));
            case "drain" ->
                "the owner sent "
                    + number(new FleetRun(SEED, size).drainBytes(30) / 1e6, 2)
                    + " MB";
            case "change" -> text(LargeService.cpuPerChange(size));
            default -> throw new IllegalArgumentException("unknown part " + part);
          };
      System.out.println(part + ": " + result);
    }
  }

  private static String text(FleetRun.Rollout rollout) {
    OptionalLong compressed = rollout.compressedBytesPerMember();
    return "%d recorded as failed; slowest stop %s s; views equal after %s s; each sent %s MB%s"
        .formatted(
            rollout.failed(),
            seconds(rollout.slowestStop()),
            seconds(rollout.converged()),
            number(rollout.bytesPerMember() / 1e6, 2),
            compressed.isEmpty()
                ? ""
                : ", or " + number(compressed.getAsLong() / 1e6, 2) + " MB compressed");
  }

  private static String text(LargeService.Costs costs) {
    return "CPU time with the next choice %s ms; A query %s ms; SRV query %s ms"
        .formatted(millis(costs.choice()), millis(costs.addressQuery()), millis(costs.srvQuery()));
  }

  private static String millis(Duration time) {
    return number(time.toNanos() / 1e6, 2);
  }

  private static String seconds(Duration time) {
    return number(time.toMillis() / 1e3, 1);
  }
}
