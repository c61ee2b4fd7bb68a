package io.paceline.simulator.lifeguard;

import static java.util.stream.Collectors.averagingDouble;
import static java.util.stream.Collectors.groupingBy;

import io.paceline.simulator.Anomaly;
import io.paceline.simulator.lifeguard.Trial.Counts;
import io.paceline.simulator.lifeguard.Trial.Detection;
import io.paceline.simulator.report.Axis;
import io.paceline.simulator.report.LineChart;
import io.paceline.simulator.report.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** The results as charts, with one line for each arm. */
final class Charts {
  private static final List<Integer> PERCENTILES = List.of(0, 10, 25, 50, 75, 90, 95, 99);

  private final Experiment experiment;
  private final Path folder;

  Charts(Experiment experiment, Path folder) {
    this.experiment = experiment;
    this.folder = folder;
  }

  void write() throws IOException {
    Axis rate = Axis.linear("per member and second");
    save(
        "false-positives",
        byInterval("False positives", Axis.logarithmic("per run"), Counts::falsePositives));
    save("messages", byInterval("Messages sent", rate, Counts::messages));
    save("bytes", byInterval("Bytes sent", rate, Counts::bytes));
    save("first-detection", percentiles("First detection", Detection::first));
    save("full-dissemination", percentiles("Full dissemination", Detection::full));
  }

  private LineChart byInterval(String title, Axis y, ToDoubleFunction<Counts> metric) {
    LineChart chart = new LineChart(title, Axis.logarithmic("time between anomalies, ms"), y);
    for (Arm arm : Arm.REPRODUCTION) {
      experiment.counts(arm, Anomaly.BLOCKED).stream()
          .collect(
              groupingBy(counts -> counts.cell().interval(), TreeMap::new, averagingDouble(metric)))
          .forEach((interval, mean) -> chart.add(arm.name(), (double) interval.toMillis(), mean));
    }
    return chart;
  }

  private LineChart percentiles(String title, ToDoubleFunction<Detection> metric) {
    LineChart chart = new LineChart(title, Axis.linear("percentile"), Axis.linear("seconds"));
    for (Arm arm : Arm.REPRODUCTION) {
      Samples seconds = experiment.seconds(arm, metric);
      PERCENTILES.forEach(p -> chart.add(arm.name(), p, seconds.quantile(p / 100.0)));
    }
    return chart;
  }

  private void save(String name, LineChart chart) throws IOException {
    Files.writeString(folder.resolve("lifeguard-" + name + ".svg"), chart.svg());
  }
}
