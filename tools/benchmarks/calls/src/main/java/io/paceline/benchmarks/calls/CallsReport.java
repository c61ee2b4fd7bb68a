package io.paceline.benchmarks.calls;

import static io.paceline.simulator.report.MarkdownTable.number;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.CrashTrial.Removals;
import io.paceline.benchmarks.calls.OutageTrial.Signal;
import io.paceline.benchmarks.calls.OutageTrial.Timeline;
import io.paceline.simulator.report.LineChart;
import io.paceline.simulator.report.LineChart.Axis;
import io.paceline.simulator.report.MarkdownTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The table and the chart. In every row, less is better. Not thread-safe. */
final class CallsReport {
  /** The value is the one that is compared; a bound if the true one is larger. */
  private record Cell(String text, double value, boolean isBound) {
    Cell(String text, double value) {
      this(text, value, false);
    }
  }

  private static final long SECOND_NANOS = 1_000_000_000;

  private final Map<String, Map<Contestant, Cell>> rows = new LinkedHashMap<>();
  private final Map<Contestant, Timeline> timelines = new EnumMap<>(Contestant.class);

  void addRemovals(String victim, Contestant system, Removals removals) {
    String row = "`kill -9` of " + victim + " → out of every view";
    Cell median = millis(removals.millis().median());
    String count = " (" + removals.kills() + " kills)";
    put(row + ", median", system, new Cell(median.text + count, median.value, median.isBound));
    put(row + ", p99", system, millis(removals.millis().quantile(0.99)));
  }

  private static Cell millis(double millis) {
    return Double.isFinite(millis)
        ? new Cell(number(millis, 0) + " ms", millis)
        : new Cell(
            "more than " + CrashTrial.REMOVAL_MAX.toSeconds() + " s",
            (double) CrashTrial.REMOVAL_MAX.toMillis(),
            true);
  }

  void addOutages(Contestant system, Timeline timeline) {
    timelines.put(system, timeline);
    Map<Boolean, List<Call>> lost =
        timeline.lostByKill().stream().collect(Collectors.partitioningBy(timeline::wasInFlight));
    int inFlight = lost.getOrDefault(true, List.of()).size();
    put("calls lost by `kill -9`: in flight", system, new Cell(number(inFlight, 0), inFlight));
    put(
        "calls lost by `kill -9`: sent later",
        system,
        losses(lost.getOrDefault(false, List.of()), timeline.kill(), timeline));
    put("calls lost by SIGTERM", system, losses(timeline.lostByStop(), timeline.stop(), timeline));

    List<Call> calls = timeline.whileFrozen();
    long sent = calls.stream().filter(call -> call.wasSentTo(timeline.freeze().port())).count();
    double percent = 100.0 * sent / calls.size();
    put(
        "calls sent to a frozen instance, one of four, in 10 s",
        system,
        new Cell(number(percent, 2) + " % (" + share(sent, calls.size()) + ")", percent));
  }

  private static Cell losses(List<Call> lost, Signal signal, Timeline timeline) {
    if (lost.isEmpty()) {
      return new Cell("0", 0);
    }
    long last = lost.stream().mapToLong(Call::beganNanos).max().orElseThrow();
    boolean goesOn = timeline.endNanos() - last < SECOND_NANOS;
    String seconds = number((last - signal.sentNanos()) / 1e9, goesOn ? 0 : 1);
    String text =
        number(lost.size(), 0) + (goesOn ? ", for more than " : ", for ") + seconds + " s";
    return new Cell(text, lost.size(), goesOn);
  }

  void addRestarts(Contestant system, RollingRestart.Result result) {
    int failed = result.failures().size();
    int all = result.calls().size();
    String text = share(failed, all) + " (" + result.restarts() + " restarts)";
    put("failed calls in a rolling restart", system, new Cell(text, (double) failed / all));
  }

  private static String share(long part, long all) {
    return number((double) part, 0) + " of " + number((double) all, 0);
  }

  private void put(String row, Contestant system, Cell cell) {
    rows.computeIfAbsent(row, key -> new EnumMap<>(Contestant.class)).put(system, cell);
  }

  /** Has a column for each system that was measured. */
  String table() {
    List<Contestant> systems =
        Arrays.stream(Contestant.values())
            .filter(system -> rows.values().stream().anyMatch(row -> row.containsKey(system)))
            .toList();
    List<String> headings = new ArrayList<>(List.of(""));
    systems.forEach(system -> headings.add(system.label()));
    headings.add("best rival ÷ Paceline");
    MarkdownTable table = new MarkdownTable(headings.toArray(String[]::new));
    rows.forEach(
        (title, row) -> {
          List<String> cells = new ArrayList<>(List.of(title));
          systems.forEach(system -> cells.add(row.getOrDefault(system, new Cell("", 0)).text));
          cells.add(ratio(row));
          table.row(cells.toArray(String[]::new));
        });
    return table.toString();
  }

  private static String ratio(Map<Contestant, Cell> row) {
    Cell ours = row.get(Contestant.PACELINE);
    Cell best =
        row.entrySet().stream()
            .filter(entry -> entry.getKey() != Contestant.PACELINE)
            .map(Map.Entry::getValue)
            .min((a, b) -> Double.compare(a.value, b.value))
            .orElse(null);
    if (ours == null || best == null || ours.isBound) {
      return "";
    }
    if (ours.value == 0) {
      return best.value == 0 ? "equal" : "∞";
    }
    return (best.isBound ? "more than " : "") + number(best.value / ours.value, 1);
  }

  /** The number of calls and failures of each client, and the failures by cause. */
  static String details(List<Call> calls) {
    StringBuilder text = new StringBuilder();
    calls.stream()
        .collect(groupingBy(call -> call.result().client(), TreeMap::new, counting()))
        .forEach((client, count) -> text.append("  " + count + " calls by " + client + "\n"));
    calls.stream()
        .filter(Call::failed)
        .collect(groupingBy(Call::result, LinkedHashMap::new, counting()))
        .forEach((result, count) -> text.append("  " + count + " failed: " + result + "\n"));
    return text.toString();
  }

  boolean hasChart() {
    return !timelines.isEmpty();
  }

  /** Draws the failed calls of each second. */
  void writeChart(Path file) throws IOException {
    Timeline first = timelines.values().iterator().next();
    LineChart chart =
        new LineChart(
            "Failed calls of 1,000 a second to four Spring applications",
            Axis.linear(
                "seconds: SIGTERM to one at %d, kill -9 to another at %d"
                    .formatted(second(first, first.stop()), second(first, first.kill()))),
            Axis.linear("failed calls per second"));
    timelines.forEach(
        (system, timeline) -> {
          long start = timeline.startNanos();
          for (long from = start;
              from + SECOND_NANOS <= timeline.endNanos();
              from += SECOND_NANOS) {
            long failed =
                timeline.between(from, from + SECOND_NANOS).stream().filter(Call::failed).count();
            chart.add(system.label(), (from - start) / 1e9 + 0.5, (double) failed);
          }
        });
    chart.write(file);
  }

  private static long second(Timeline timeline, Signal signal) {
    return Math.round((signal.sentNanos() - timeline.startNanos()) / 1e9);
  }
}
