package io.paceline.benchmarks.calls;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.benchmarks.calls.CallLog.Call;
import io.paceline.benchmarks.calls.FaultTrial.Fault;
import io.paceline.benchmarks.calls.FaultTrial.Kind;
import io.paceline.simulator.report.MarkdownTable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The tables and the chart of the trials in network namespaces. Not thread-safe. */
final class FaultReport {
  private final Map<Contestant, FaultTrial.Result> faults = new EnumMap<>(Contestant.class);
  private final Map<Contestant, OverlapTrial.Result> overlaps = new EnumMap<>(Contestant.class);
  private final Map<Contestant, BadInstanceTrial.Result> bad = new EnumMap<>(Contestant.class);

  void add(Contestant system, FaultTrial.Result result) {
    faults.put(system, result);
  }

  void add(Contestant system, OverlapTrial.Result result) {
    overlaps.put(system, result);
  }

  void add(Contestant system, BadInstanceTrial.Result result) {
    bad.put(system, result);
  }

  /** Returns the tables of the trials that were run, each followed by an empty line. */
  String tables() {
    return (faults.isEmpty() ? "" : losses() + "\n" + totals() + "\n" + chart() + "\n")
        + (overlaps.isEmpty() ? "" : overlapping() + "\n")
        + (bad.isEmpty() ? "" : badInstance() + "\n");
  }

  private MarkdownTable losses() {
    List<String> headings =
        new ArrayList<>(List.of("failed requests per fault (already in flight)"));
    List.of(Kind.values()).forEach(kind -> headings.add(kind.label()));
    MarkdownTable table = new MarkdownTable(headings.toArray(String[]::new));
    faults.forEach(
        (system, result) -> {
          List<String> cells = new ArrayList<>(List.of(system.label()));
          for (Kind kind : Kind.values()) {
            cells.add(meanLosses(select(result, kind::equals)));
          }
          table.row(cells.toArray(String[]::new));
        });
    return table;
  }

  private MarkdownTable overlapping() {
    List<String> headings =
        new ArrayList<>(List.of("", "faults", "failed requests", "executed twice"));
    Kind.SINGLE.forEach(kind -> headings.add(kind.label()));
    MarkdownTable table = new MarkdownTable(headings.toArray(String[]::new));
    overlaps.forEach(
        (system, result) -> {
          List<String> cells = new ArrayList<>(List.of(system.label()));
          cells.add(number(result.faults().size(), 0));
          cells.add(lostOfAll(result.calls()));
          cells.add(number(result.repetitions(), 0));
          for (Kind kind : Kind.SINGLE) {
            cells.add(
                meanLosses(result.faults().stream().filter(it -> it.kind() == kind).toList()));
          }
          table.row(cells.toArray(String[]::new));
        });
    return table;
  }

  private static String lostOfAll(List<Call> calls) {
    return number((double) calls.stream().filter(Call::failed).count(), 0)
        + " of "
        + number(calls.size(), 0);
  }

  private static String meanLosses(List<Fault> some) {
    if (some.isEmpty()) {
      return "";
    }
    double lost = some.stream().mapToLong(fault -> fault.lost().size()).sum();
    double inFlight =
        some.stream().mapToLong(it -> it.lost().stream().filter(it::wasInFlight).count()).sum();
    return number(lost / some.size(), 1) + " (" + number(inFlight / some.size(), 1) + ")";
  }

  private MarkdownTable totals() {
    MarkdownTable table =
        new MarkdownTable(
            "",
            "faults",
            "failed requests",
            "per fault ÷ Paceline's",
            "executed twice",
            "requests sent to the unreachable half",
            "lines of tuning",
            "idle health checks per second",
            "idle packets per second");
    faults.forEach(
        (system, result) -> {
          List<Call> calls = result.faults().stream().flatMap(it -> it.calls().stream()).toList();
          table.row(
              system.label(),
              number(select(result, kind -> kind != Kind.NONE).size(), 0),
              lostOfAll(calls),
              ratioToPaceline(result),
              number(result.repetitions(), 0),
              system.hidesAttempts() ? "" : triedVictims(select(result, Kind.HALF_SILENT::equals)),
              number(system.tuning("").size(), 0),
              number(result.idleChecks(), 1),
              number(result.idlePackets(), 0));
        });
    return table;
  }

  private static String triedVictims(List<Fault> some) {
    long tried = 0;
    long all = 0;
    for (Fault fault : some) {
      List<Call> calls = fault.during();
      tried += calls.stream().filter(it -> fault.ports().stream().anyMatch(it::wasSentTo)).count();
      all += calls.size();
    }
    return percent(tried, all);
  }

  private MarkdownTable badInstance() {
    MarkdownTable table =
        new MarkdownTable(
            "one bad instance in four", "slow: share of requests", "rejecting: failed requests");
    bad.forEach(
        (system, result) ->
            table.row(
                system.label(),
                share(result.slow(), call -> call.wasSentTo(result.port())),
                share(result.rejecting(), Call::failed)));
    return table;
  }

  private static String share(List<Call> calls, Predicate<Call> counts) {
    return percent(calls.stream().filter(counts).count(), calls.size());
  }

  private static String percent(long part, long all) {
    return all == 0 ? "" : number(100.0 * part / all, 1) + " %";
  }

  private static List<Fault> select(FaultTrial.Result result, Predicate<Kind> isWanted) {
    return result.faults().stream().filter(fault -> isWanted.test(fault.kind())).toList();
  }

  /** Returns a Mermaid chart. */
  private String chart() {
    return """
        ```mermaid
        xychart-beta horizontal
          title "Failed requests per fault: 8 instances, 200 POSTs a second"
          x-axis %s
          y-axis 0 --> %d
          bar %s
        ```
        """
        .formatted(
            faults.keySet().stream().map(system -> '"' + system.label() + '"').toList(),
            1
                + (int)
                    faults.values().stream().mapToDouble(FaultReport::lostPerFault).max().orElse(0),
            faults.values().stream().map(it -> Math.round(10 * lostPerFault(it)) / 10.0).toList());
  }

  private String ratioToPaceline(FaultTrial.Result result) {
    FaultTrial.Result own = faults.get(Contestant.PACELINE);
    return own == null || lostPerFault(own) == 0
        ? ""
        : number(lostPerFault(result) / lostPerFault(own), 1);
  }

  private static double lostPerFault(FaultTrial.Result result) {
    return select(result, kind -> kind != Kind.NONE).stream()
        .mapToInt(fault -> fault.lost().size())
        .average()
        .orElse(0);
  }
}
