package io.paceline.simulator.lifeguard;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.Anomaly;
import io.paceline.simulator.lifeguard.Trial.Counts;
import io.paceline.simulator.lifeguard.Trial.Detection;
import io.paceline.simulator.report.MarkdownTable;
import io.paceline.simulator.report.Samples;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The results as tables, beside the paper's. */
final class Tables {
  /** From the paper's tables IV to VI: medians in seconds, all else in % of SWIM. */
  private record Published(
      double falsePositives,
      double atHealthy,
      double first,
      double full,
      double messages,
      double bytes) {}

  private static final Map<Arm, Published> PAPER =
      Map.of(
          Arm.SWIM, new Published(100, 100, 12.44, 12.90, 100, 100),
          Arm.WITH_PROBE, new Published(67.72, 32.88, 12.42, 12.90, 98.46, 90.03),
          Arm.WITH_SUSPICION, new Published(3.00, 6.71, 12.42, 12.89, 111.31, 106.52),
          Arm.WITH_BUDDY, new Published(94.08, 44.57, 12.45, 12.92, 100.07, 99.01),
          Arm.LIFEGUARD, new Published(1.53, 1.89, 12.45, 12.91, 110.59, 97.97));

  private final Experiment experiment;

  Tables(Experiment experiment) {
    this.experiment = experiment;
  }

  MarkdownTable falsePositives() {
    MarkdownTable table =
        new MarkdownTable(
            "", "false positives", "% of SWIM (paper)", "at healthy members", "% of SWIM (paper)");
    for (Arm arm : Arm.REPRODUCTION) {
      table.row(
          arm.name(),
          number(experiment.total(arm, Anomaly.BLOCKED, Counts::falsePositives), 0),
          share(arm, Counts::falsePositives) + paper(arm, Published::falsePositives),
          number(experiment.total(arm, Anomaly.BLOCKED, Counts::atHealthy), 0),
          share(arm, Counts::atHealthy) + paper(arm, Published::atHealthy));
    }
    return table;
  }

  MarkdownTable latencyAndLoad() {
    MarkdownTable table =
        new MarkdownTable(
            "",
            "first detection: median, s (paper)",
            "99 %",
            "full dissemination: median, s (paper)",
            "99 %",
            "messages, % of SWIM (paper)",
            "bytes, % of SWIM (paper)");
    for (Arm arm : Arm.REPRODUCTION) {
      Samples first = experiment.seconds(arm, Detection::first);
      Samples full = experiment.seconds(arm, Detection::full);
      table.row(
          arm.name(),
          number(first.median(), 2) + paper(arm, Published::first),
          number(first.quantile(0.99), 2),
          number(full.median(), 2) + paper(arm, Published::full),
          number(full.quantile(0.99), 2),
          share(arm, Counts::messages) + paper(arm, Published::messages),
          share(arm, Counts::bytes) + paper(arm, Published::bytes));
    }
    return table;
  }

  /**
   * Compares arms under all anomalies. The earliest detection is the longest pause that all slow
   * members survive.
   *
   * @param reduced the source of false positives and messages, which take long to measure
   */
  MarkdownTable comparison(List<Arm> arms, Experiment reduced) {
    MarkdownTable table =
        new MarkdownTable(
            "",
            "false positives (at healthy members): blocked",
            "delayed",
            "paused",
            "first detection: earliest, s",
            "median",
            "99 %",
            "messages per member and second");
    for (Arm arm : arms) {
      Samples first = experiment.seconds(arm, Detection::first);
      table.row(
          arm.name(),
          bothCounts(reduced, arm, Anomaly.BLOCKED),
          bothCounts(reduced, arm, Anomaly.DELAYED),
          bothCounts(reduced, arm, Anomaly.PAUSED),
          number(first.quantile(0), 2),
          number(first.median(), 2),
          number(first.quantile(0.99), 2),
          number(reduced.mean(arm, Counts::messages), 1));
    }
    return table;
  }

  private static String bothCounts(Experiment of, Arm arm, Anomaly anomaly) {
    String atHealthy = number(of.total(arm, anomaly, Counts::atHealthy), 0);
    return number(of.total(arm, anomaly, Counts::falsePositives), 0) + " (" + atHealthy + ")";
  }

  private String share(Arm arm, ToDoubleFunction<Counts> metric) {
    return number(100 * experiment.mean(arm, metric) / experiment.mean(Arm.SWIM, metric), 2);
  }

  private static String paper(Arm arm, ToDoubleFunction<Published> metric) {
    Published published = PAPER.get(arm);
    return published == null ? "" : " (" + number(metric.applyAsDouble(published), 2) + ")";
  }
}
