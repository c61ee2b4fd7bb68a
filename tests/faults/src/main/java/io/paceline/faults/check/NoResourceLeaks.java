package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Measured;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the first half of guarantee 4: after the faults, each member's heap, threads and file
 * descriptors return to their baseline. A restart hides a leak, so only members that ran throughout
 * count as checked.
 */
public final class NoResourceLeaks implements Guarantee {
  @Override
  public String name() {
    return "no resource leaks";
  }

  @Override
  public Findings check(GroundTruth truth) {
    List<Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    var byHost = GroundTruth.index(truth.facts(Measured.class), Measured::host);
    for (List<Measured> series : byHost.values()) {
      Measured first = series.get(0);
      Measured last = series.get(series.size() - 1);
      if (series.size() < 2 || last.atMillis() < truth.startOf(Phase.Kind.HEALED)) {
        gaps.add(first.host() + " was not measured both before and after the faults");
      } else if (last.heapKib() > first.heapKib() + Bounds.HEAP_GROWTH_KIB
          || last.threads() > first.threads() + Bounds.THREADS_GROWTH
          || last.descriptors() > first.descriptors() + Bounds.DESCRIPTORS_GROWTH) {
        violations.add(new Violation(last, "before the faults: " + first.describe()));
      }
    }
    long checked = byHost.keySet().stream().filter(host -> ranThroughout(truth, host)).count();
    if (checked == 0) {
      gaps.add("no member that ran throughout was measured");
    }
    return new Findings(checked, violations, gaps);
  }

  private static boolean ranThroughout(GroundTruth truth, String host) {
    return truth.outages(host).stream().noneMatch(outage -> outage.kind() == Outage.Kind.DOWN);
  }
}
