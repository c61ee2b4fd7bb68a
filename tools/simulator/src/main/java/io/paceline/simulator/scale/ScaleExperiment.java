package io.paceline.simulator.scale;

import io.paceline.simulator.check.InvariantViolation;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Measures clusters of several sizes, one after the other; see docs/scale.md. */
public final class ScaleExperiment {
  /** The smallest cluster. Churn replaces a smaller one faster than its changes converge. */
  public static final int MEMBERS_MIN = 10;

  private static final List<Integer> SIZES = List.of(MEMBERS_MIN, 100, 1_000, 5_000, 10_000);
  private static final int WARM_UP_MEMBERS = 300;

  private ScaleExperiment() {}

  /**
   * Runs the standard sizes below {@code membersMax}, then that size. Prints the tables at the end.
   *
   * @param charts the directory for the SVG files; created if it is missing
   * @throws InvariantViolation if a cluster does not converge
   */
  public static void run(long seed, int membersMax, Path charts, PrintStream out)
      throws IOException {
    Files.createDirectories(charts);
    new ScaleRun(seed, Math.min(WARM_UP_MEMBERS, membersMax)).run(); // for the JIT compiler
    ScaleReport report = new ScaleReport();
    Stream.concat(SIZES.stream().filter(size -> size < membersMax), Stream.of(membersMax))
        .forEach(
            members -> {
              out.println("seed " + seed + ": " + members + " members");
              ScaleRun run = new ScaleRun(seed, members);
              report.add(run.run(), run.heapBytes());
            });
    out.println();
    out.println(report.tables());
    report.writeCharts(charts);
    out.println("charts are in " + charts);
  }
}
