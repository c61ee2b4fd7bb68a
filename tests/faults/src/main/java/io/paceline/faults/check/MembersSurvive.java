package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Failed;
import io.paceline.faults.history.Fact.Injected;
import java.util.List;

/**
 * Checks that no fault makes a process exit, fail to start, or reject an operator's command
 * indefinitely.
 */
final class MembersSurvive implements Guarantee {
  @Override
  public String name() {
    return "members survive";
  }

  @Override
  public Findings check(GroundTruth truth) {
    long faults = truth.facts(Injected.class).count();
    return new Findings(
        faults,
        truth.facts(Failed.class).map(failed -> new Violation(failed, "see its log")).toList(),
        faults == 0 ? List.of("no fault was injected") : List.of());
  }
}
