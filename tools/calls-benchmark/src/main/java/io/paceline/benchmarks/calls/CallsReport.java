package io.paceline.benchmarks.calls;

import static io.paceline.simulator.report.MarkdownTable.number;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.CrashTrial.Removals;
import io.paceline.simulator.report.MarkdownTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The results table for the loopback trials. Lower is better in every row. Not thread-safe. */
final class CallsReport {
  /** A table cell and its numeric value, which is only a lower bound if {@code isBound} is set. */
  private record Cell(String text, double value, boolean isBound) {
    Cell(String text, double value) {
      this(text, value, false);
    }
  }

  private final Map<String, Map<Contestant, Cell>> rows = new LinkedHashMap<>();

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

  /** Renders the table, with one column per measured system. */
  String table() {
    if (rows.isEmpty()) {
      return "";
    }
    List<Contestant> systems =
        Arrays.stream(Contestant.values())
            .filter(system -> rows.values().stream().anyMatch(row -> row.containsKey(system)))
            .toList();
    List<String> headings = new ArrayList<>(List.of(""));
    systems.forEach(system -> headings.add(system.label()));
    headings.add("best alternative ÷ Paceline");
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
    if (ours == null || best == null || ours.isBound || ours.value == 0) {
      return "";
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
}
