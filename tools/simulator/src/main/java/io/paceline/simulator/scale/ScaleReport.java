package io.paceline.simulator.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.report.MarkdownTable;
import io.paceline.simulator.report.Samples;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@code scale} command, which measures several cluster sizes in sequence to produce the tables
 * in docs/benchmarks.md. Not thread-safe.
 */
public final class ScaleReport {
  /** The minimum cluster size. In a smaller cluster, churn would outpace convergence. */
  public static final int MIN_MEMBERS = 10;

  private static final List<Integer> SIZES = List.of(MIN_MEMBERS, 100, 1_000, 5_000, 10_000);
  private static final int WARM_UP_MEMBERS = 300;

  private final MarkdownTable times =
      new MarkdownTable("members", "churn", "crash, s", "join, s", "registration, s");
  private final MarkdownTable costs =
      new MarkdownTable("members", "churn", "packets/s", "bytes/s", "CPU, microseconds/s");
  private final MarkdownTable totals =
      new MarkdownTable("members", "false failures", "heap of the simulator, MB", "per member, kB");

  ScaleReport() {}

  /**
   * Runs each standard cluster size below {@code maxMembers}, then {@code maxMembers} itself, and
   * prints the tables.
   *
   * @throws InvariantViolation if a cluster does not converge
   */
  public static void run(long seed, int maxMembers, PrintStream out) {
    // Warm up the JIT compiler.
    new ScaleRun(seed, Math.min(WARM_UP_MEMBERS, maxMembers)).run();
    ScaleReport report = new ScaleReport();
    Stream.concat(SIZES.stream().filter(size -> size < maxMembers), Stream.of(maxMembers))
        .forEach(
            members -> {
              out.println("seed " + seed + ": " + members + " members");
              ScaleRun run = new ScaleRun(seed, members);
              report.add(run.run(), run.heapBytes());
            });
    out.println();
    out.println(report.tables());
  }

  /** Adds the results for one cluster. Call this in order of increasing size. */
  void add(ScaleRun.Result result, long heapBytes) {
    int members = result.members();
    add(members, "without", result.quiet());
    add(members, "with", result.churn());
    totals.row(
        number(members, 0),
        Long.toString(result.falseFailures()),
        number(heapBytes / 1e6, 0),
        number(heapBytes / 1e3 / members, 0));
  }

  private void add(int members, String churn, ScaleRun.Phase phase) {
    String size = number(members, 0);
    ScaleRun.Cost cost = phase.cost();
    times.row(
        size, churn, text(phase.crash(), 1), text(phase.join(), 2), text(phase.registration(), 2));
    costs.row(
        size,
        churn,
        number(cost.packets(), 1),
        number(cost.bytes(), 0),
        number(cost.cpuMicros(), 0));
  }

  private static String text(Samples seconds, int decimals) {
    return number(seconds.median(), decimals) + " (" + number(seconds.quantile(1), decimals) + ")";
  }

  String tables() {
    return "Until the last member knows, median (maximum):\n\n"
        + times
        + "\nPer member:\n\n"
        + costs
        + "\n"
        + totals;
  }
}
