package io.paceline.faults.check;

import io.paceline.faults.history.Fact;
import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Fact.Measured;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Sent;
import io.paceline.faults.history.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Formats the part of a history that is relevant to a violation. */
public final class Timeline {
  /** How far back a timeline goes. This exceeds every bound. */
  private static final long BEFORE_MILLIS = 70_000;

  private static final long AFTER_MILLIS = 5_000;

  private Timeline() {}

  /** Formats a fact as a timestamped line of text. */
  public static String line(Fact fact) {
    return String.format(Locale.ROOT, "%10s  %s", time(fact.atMillis()), fact.describe());
  }

  static String time(long millis) {
    return String.format(Locale.ROOT, "%.2f s", millis / 1000.0);
  }

  /**
   * Formats the timeline for a series of violations. It shows the surrounding faults, the changes
   * to the affected instances and the first observer's answers, omitting consecutive duplicates.
   * Violations are marked with an arrow.
   */
  static String of(List<Violation> series, GroundTruth truth) {
    Fact first = series.get(0).evidence();
    long untilMillis = series.get(series.size() - 1).evidence().atMillis() + AFTER_MILLIS;
    Set<Fact> marked = series.stream().map(Violation::evidence).collect(Collectors.toSet());
    StringBuilder text = new StringBuilder();
    Reply previous = null;
    for (Fact fact :
        truth.facts(Fact.class).filter(other -> explains(other, series.get(0))).toList()) {
      long endMillis = fact instanceof Outage outage ? outage.untilMillis() : fact.atMillis();
      if (endMillis < first.atMillis() - BEFORE_MILLIS || fact.atMillis() > untilMillis) {
        continue;
      }
      if (fact instanceof Answered answer) {
        if (answer.reply().equals(previous) && !answer.equals(first)) {
          continue;
        }
        previous = answer.reply();
      }
      text.append(marked.contains(fact) ? "  -> " : "     ").append(line(fact)).append('\n');
    }
    return text.toString();
  }

  private static boolean explains(Fact fact, Violation violation) {
    Fact evidence = violation.evidence();
    return switch (fact) {
      case Answered answer ->
          evidence instanceof Answered wrong
              && answer.observer().equals(wrong.observer())
              && answer.service().equals(wrong.service());
      case Changed change ->
          fact.equals(evidence) || violation.instances().contains(change.instance());
      case Measured measured ->
          evidence instanceof Measured wrong && measured.host().equals(wrong.host());
      case Sent sent -> evidence instanceof Sent wrong && sent.host().equals(wrong.host());
      case Injected _, Outage _, Phase _ -> true;
      case Addressed _ when evidence instanceof Answered -> true;
      default -> fact.equals(evidence);
    };
  }
}
