package io.paceline.benchmarks.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders the results as a Markdown table, starting with the rows where Paceline does worse. */
final class MatrixTable {
  /** How much slower than Serf a result may be before it counts as a loss. */
  private static final Duration TOLERANCE = Duration.ofMillis(300);

  private final Results results;
  private final String ours;
  private final String theirs;

  MatrixTable(Results results, String ours, String theirs) {
    this.results = results;
    this.ours = ours;
    this.theirs = theirs;
  }

  String print(List<Row> rows) {
    List<String> lost = new ArrayList<>();
    List<String> held = new ArrayList<>();
    for (Row row : rows) {
      String verdict = row.appliesToSerf() ? verdict(row.name()) : verdictAlone(row.name());
      if (!verdict.isEmpty()) {
        (verdict.startsWith("LOST") ? lost : held).add(line(row, verdict));
      }
    }
    StringBuilder table = new StringBuilder();
    table.append("| row | expected | " + ours + " | " + theirs + " | verdict |\n");
    table.append("|---|---|---|---|---|\n");
    lost.forEach(table::append);
    held.forEach(table::append);
    return table.append("\nFigures: median / 95th percentile / maximum, in seconds.\n").toString();
  }

  private String line(Row row, String verdict) {
    return String.format(
        "| %s | %s | %s | %s | %s |%n",
        row.name(),
        row.expected(),
        cell(ours, row.name()),
        row.appliesToSerf() ? cell(theirs, row.name()) : "does not apply",
        verdict);
  }

  private String cell(String label, String row) {
    List<Outcome> outcomes = results.of(label, row);
    StringBuilder cell =
        new StringBuilder(met(outcomes) + " of " + outcomes.size() + " as expected");
    int wrong = outcomes.stream().mapToInt(Outcome::wrongDeaths).sum();
    if (wrong > 0) {
      cell.append("; wrongly failed: " + wrong);
    }
    measurements(outcomes)
        .forEach(
            (name, values) -> {
              if (!values.isEmpty()) {
                cell.append("; " + name + ": " + new Distribution(values));
              }
            });
    outcomes.stream()
        .map(Outcome::note)
        .filter(note -> !note.isEmpty())
        .distinct()
        .limit(2)
        .forEach(note -> cell.append("; " + note));
    return cell.toString();
  }

  private static int met(List<Outcome> outcomes) {
    return (int) outcomes.stream().filter(Outcome::asExpected).count();
  }

  private static Map<String, List<Duration>> measurements(List<Outcome> outcomes) {
    Map<String, List<Duration>> all = new LinkedHashMap<>();
    for (Outcome outcome : outcomes) {
      outcome
          .measurements()
          .forEach(
              (name, values) -> all.computeIfAbsent(name, k -> new ArrayList<>()).addAll(values));
    }
    return all;
  }

  /** Returns the verdict for a Paceline-only row, or an empty string if it has no trials. */
  private String verdictAlone(String row) {
    List<Outcome> our = results.of(ours, row);
    return our.isEmpty() ? "" : share(our) < 1 ? "LOST: not always as expected" : "held";
  }

  /** Returns the verdict for a row, or an empty string unless both systems have trials. */
  private String verdict(String row) {
    List<Outcome> our = results.of(ours, row);
    List<Outcome> their = results.of(theirs, row);
    if (our.isEmpty() || their.isEmpty()) {
      return "";
    }
    if (share(our) < share(their)) {
      return "LOST: less often as expected";
    }
    Distribution ourTimes = first(our);
    Distribution theirTimes = first(their);
    if (!ourTimes.isEmpty() && !theirTimes.isEmpty()) {
      if (isLater(ourTimes.median(), theirTimes.median())) {
        return "LOST: later in the median";
      }
      if (isLater(ourTimes.p95(), theirTimes.p95())) {
        return "LOST: later in the 95th percentile";
      }
    }
    return share(our) > share(their) ? "won" : share(our) < 1 ? "both miss" : "held";
  }

  private static double share(List<Outcome> outcomes) {
    return (double) met(outcomes) / outcomes.size();
  }

  private static Distribution first(List<Outcome> outcomes) {
    return new Distribution(measurements(outcomes).values().stream().findFirst().orElse(List.of()));
  }

  private static boolean isLater(Duration one, Duration other) {
    return one.minus(other).compareTo(TOLERANCE) > 0;
  }
}
