package io.paceline.simulator.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.InvariantViolation;
import io.paceline.simulator.report.LineChart;
import io.paceline.simulator.report.LineChart.Axis;
import io.paceline.simulator.report.MarkdownTable;
import io.paceline.simulator.report.Samples;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@code scale} command, which measures several cluster sizes in sequence to produce the tables
 * and charts in docs/explanation/scale.md. Not thread-safe.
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
  private final LineChart detection = chart("A crash is known to all members", "seconds, median");
  private final LineChart convergence =
      chart("A change is known to all members", "seconds, median");
  private final LineChart traffic = chart("Traffic of one member", "bytes sent per second");
  private final LineChart cpu =
      chart("CPU time of one simulated member", "microseconds per second");

  ScaleReport() {}

  /**
   * Runs each standard cluster size below {@code maxMembers}, then {@code maxMembers} itself, and
   * prints the tables.
   *
   * @param charts the directory for the SVG files; created if missing
   * @throws InvariantViolation if a cluster does not converge
   */
  public static void run(long seed, int maxMembers, Path charts, PrintStream out)
      throws IOException {
    Files.createDirectories(charts);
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
    report.writeCharts(charts);
    out.println("charts are in " + charts);
  }

  private static LineChart chart(String title, String unit) {
    return new LineChart(title, Axis.logarithmic("members"), Axis.linear(unit));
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
    String line = churn + " churn";
    detection.add(line, members, phase.crash().median());
    convergence.add("join, " + line, members, phase.join().median());
    convergence.add("registration, " + line, members, phase.registration().median());
    traffic.add(line, members, cost.bytes());
    cpu.add(line, members, cost.cpuMicros());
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

  private void writeCharts(Path directory) throws IOException {
    detection.write(directory.resolve("scale-detection.svg"));
    convergence.write(directory.resolve("scale-convergence.svg"));
    traffic.write(directory.resolve("scale-traffic.svg"));
    cpu.write(directory.resolve("scale-cpu.svg"));
  }
}
