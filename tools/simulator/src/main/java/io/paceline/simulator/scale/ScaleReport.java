package io.paceline.simulator.scale;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.report.Axis;
import io.paceline.simulator.report.LineChart;
import io.paceline.simulator.report.MarkdownTable;
import io.paceline.simulator.report.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The tables and charts of docs/scale.md. Not thread-safe. */
final class ScaleReport {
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

  private static LineChart chart(String title, String unit) {
    return new LineChart(title, Axis.logarithmic("members"), Axis.linear(unit));
  }

  /** Adds a cluster that is larger than the previous one. */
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
    Cost cost = phase.cost();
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

  void writeCharts(Path directory) throws IOException {
    Files.writeString(directory.resolve("scale-detection.svg"), detection.svg());
    Files.writeString(directory.resolve("scale-convergence.svg"), convergence.svg());
    Files.writeString(directory.resolve("scale-traffic.svg"), traffic.svg());
    Files.writeString(directory.resolve("scale-cpu.svg"), cpu.svg());
  }
}
