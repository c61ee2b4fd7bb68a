package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Injected;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Sent;
import io.paceline.faults.history.Fact.Sent.Rates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Checks the second half of guarantee 4: from a minute after a fault has ended, each member sends
 * about as few packets, connections and requests as before the first fault.
 */
public final class WorkSubsides implements Guarantee {
  @Override
  public String name() {
    return "work subsides";
  }

  @Override
  public Findings check(GroundTruth truth) {
    Faults faults = Faults.of(truth);
    long checked = 0;
    List<Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    Map<String, List<Sent>> byHost = byHost(truth);
    for (List<Sent> series : byHost.values()) {
      String host = series.get(0).host();
      List<Sent> before = faults.before(series);
      List<Sent> due = series.stream().filter(faults::isDue).toList();
      if (before.isEmpty()) {
        gaps.add("the traffic of " + host + " was not measured before the faults");
        continue;
      }
      if (due.stream().noneMatch(sent -> sent.atMillis() >= truth.startOf(Phase.Kind.HEALED))) {
        gaps.add("the traffic of " + host + " was not measured a minute after the last outage");
      }
      checked += due.size();
      for (Sent sent : due) {
        Rates idle = idle(truth, sent, before);
        if (exceeds(sent, idle)) {
          violations.add(new Violation(sent, "before the faults: " + idle));
        }
      }
    }
    if (byHost.isEmpty()) {
      gaps.add("no member's traffic was measured");
    }
    return new Findings(checked, violations, gaps);
  }

  /**
   * Returns whether a member is still busy, but has time left. The next fault should then wait,
   * because a restart would end the work without the checker having seen whether it subsides.
   */
  public static boolean isUndecided(GroundTruth truth) {
    Faults faults = Faults.of(truth);
    for (List<Sent> series : byHost(truth).values()) {
      List<Sent> before = faults.before(series);
      Sent last = series.get(series.size() - 1);
      if (!before.contains(last) && exceeds(last, Rates.of(before)) && !faults.isDue(last)) {
        return true;
      }
    }
    return false;
  }

  private static Map<String, List<Sent>> byHost(GroundTruth truth) {
    return GroundTruth.index(truth.facts(Sent.class), Sent::host);
  }

  /** When the faults happened. Outages that were not injected count too, such as an overload. */
  private record Faults(List<Injected> injected, List<Phase> rests, List<Outage> outages) {
    static Faults of(GroundTruth truth) {
      return new Faults(
          truth.facts(Injected.class).toList(),
          truth.facts(Phase.class).toList(),
          truth.facts(Outage.class).filter(outage -> !GroundTruth.isShortPause(outage)).toList());
    }

    List<Sent> before(List<Sent> series) {
      long firstMillis = injected.isEmpty() ? GroundTruth.NEVER : injected.get(0).atMillis();
      return series.stream().filter(sent -> sent.untilMillis() <= firstMillis).toList();
    }

    /** Returns whether no host had a fault during the measurement or in the minute before it. */
    boolean isDue(Sent sent) {
      long fromMillis = sent.atMillis() - Bounds.WORK_MILLIS;
      long lastMillis =
          injected.stream()
              .mapToLong(Injected::atMillis)
              .filter(millis -> millis < sent.untilMillis())
              .max()
              .orElse(GroundTruth.NEVER);
      return rests.stream()
              .anyMatch(rest -> lastMillis <= rest.atMillis() && rest.atMillis() <= fromMillis)
          && outages.stream()
              .noneMatch(
                  one -> one.atMillis() < sent.untilMillis() && fromMillis < one.untilMillis());
    }
  }

  /**
   * Returns the level to compare a measurement with. The applications' changes more than double the
   * traffic, so once they have stopped, only the quietest period before the faults is comparable.
   */
  private static Rates idle(GroundTruth truth, Sent sent, List<Sent> before) {
    return Rates.of(
        sent.atMillis() < truth.startOf(Phase.Kind.HEALED)
            ? before
            : List.of(Collections.min(before, Comparator.comparingLong(Sent::packets))));
  }

  private static boolean exceeds(Sent sent, Rates idle) {
    Rates rates = Rates.of(List.of(sent));
    return rates.packets() > Bounds.WORK_FACTOR * idle.packets() + Bounds.PACKETS_GROWTH
        || rates.connections() > Bounds.WORK_FACTOR * idle.connections() + Bounds.CONNECTIONS_GROWTH
        || rates.requests() > Bounds.WORK_FACTOR * idle.requests() + Bounds.REQUESTS_GROWTH;
  }
}
