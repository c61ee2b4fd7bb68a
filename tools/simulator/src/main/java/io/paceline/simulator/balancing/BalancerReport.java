package io.paceline.simulator.balancing;

import static io.paceline.simulator.report.MarkdownTable.number;

import io.paceline.simulator.report.MarkdownTable;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Runs every balancer through random situations and compares the results with round robin. */
public final class BalancerReport {
  /**
   * The number of runs per named situation, enough to cover each combination of duration and
   * distribution five times.
   */
  private static final int NAMED_RUNS = 60;

  private static final double UNEVEN = 1.25;

  private final long firstSeed;
  private final List<Standing> standings;

  private BalancerReport(long firstSeed, List<Standing> standings) {
    this.firstSeed = firstSeed;
    this.standings = standings;
  }

  /** Runs one random situation for each seed in the inclusive range. */
  public static BalancerReport of(long firstSeed, long lastSeed) {
    return new BalancerReport(
        firstSeed,
        Standing.ofAll(
            LongStream.rangeClosed(firstSeed, lastSeed).mapToObj(Situation::random).toList()));
  }

  /** Prints the summary tables and the situations where Paceline does worse than round robin. */
  public void write(PrintStream out) {
    out.println(summary());
    out.println(namedSituations());
    for (Standing.Match match : standings.get(Contender.PACELINE.ordinal()).matches()) {
      if (match.isLost()) {
        out.printf(
            Locale.ROOT,
            "%.2f times the failed calls, %.2f times the p99 in %s%n",
            match.failureRatio(),
            match.p99Ratio(),
            match.situation());
      }
    }
  }

  private MarkdownTable summary() {
    MarkdownTable table =
        new MarkdownTable(
            "balancer",
            "failed calls",
            "failed calls ÷ round robin's",
            "p99 ÷ round robin's",
            "situations with more failed calls",
            "with a worse p99",
            "with uneven load");
    for (Standing standing : standings) {
      table.row(
          standing.contender().title,
          number(100 * standing.meanFailedShare(), 1) + " %",
          number(standing.geometricMean(Standing.Match::failureRatio), 2),
          number(standing.geometricMean(Standing.Match::p99Ratio), 2),
          count(standing, match -> match.own().failsMoreThan(match.roundRobin())),
          count(standing, match -> match.own().isSlowerThan(match.roundRobin())),
          count(standing, match -> match.own().imbalance() > UNEVEN));
    }
    return table;
  }

  private static String count(Standing standing, Predicate<Standing.Match> condition) {
    return Long.toString(standing.matches().stream().filter(condition).count());
  }

  private MarkdownTable namedSituations() {
    List<Contender> contenders = Contender.distinct();
    String[] cells = new String[1 + contenders.size()];
    cells[0] = "calls sent to the faulty instances";
    for (int i = 0; i < contenders.size(); i++) {
      cells[1 + i] = contenders.get(i).title;
    }
    MarkdownTable table = new MarkdownTable(cells);
    for (NamedSituation situation : NamedSituation.values()) {
      cells[0] = situation.title;
      for (int i = 0; i < contenders.size(); i++) {
        double calls = situation.meanSentToFaulty(contenders.get(i), firstSeed, NAMED_RUNS);
        double percent = 100 * calls / situation.callsDuringFault();
        cells[1 + i] = number(calls, 1) + " (" + number(percent, 1) + " %)";
      }
      table.row(cells);
    }
    return table;
  }
}
