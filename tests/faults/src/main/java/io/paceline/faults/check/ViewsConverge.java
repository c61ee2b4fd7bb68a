package io.paceline.faults.check;

import io.paceline.faults.history.Fact.Addressed;
import io.paceline.faults.history.Fact.Answered;
import io.paceline.faults.history.Fact.Changed;
import io.paceline.faults.history.Fact.Outage;
import io.paceline.faults.history.Fact.Phase;
import io.paceline.faults.history.Fact.Watching;
import io.paceline.faults.history.Instance;
import io.paceline.faults.history.Observer;
import io.paceline.faults.history.Reply;
import io.paceline.faults.history.Reply.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks guarantee 3: after the faults, every observer's last answer is current and lists exactly
 * the healthy instances.
 */
public final class ViewsConverge implements Guarantee {
  private record Query(Observer observer, String service) {}

  @Override
  public String name() {
    return "all views converge";
  }

  @Override
  public Findings check(GroundTruth truth) {
    long healedMillis = truth.startOf(Phase.Kind.HEALED);
    return healedMillis == GroundTruth.NEVER
        ? new Findings(0, List.of(), List.of("the run ended before the heal"))
        : between(healedMillis, deadline(truth, healedMillis), truth);
  }

  /** Checks that the views have become complete before any fault is injected. */
  public Findings checkSettled(GroundTruth truth) {
    return between(0, GroundTruth.NEVER, truth);
  }

  /** Compares the last answers in a period with the final state. */
  private static Findings between(long fromMillis, long untilMillis, GroundTruth truth) {
    Map<Query, Answered> last = new HashMap<>();
    truth
        .facts(Answered.class)
        .filter(answer -> answer.atMillis() >= fromMillis && answer.atMillis() < untilMillis)
        .filter(answer -> answer.reply().kind() != Reply.Kind.NONE)
        .forEach(answer -> last.put(new Query(answer.observer(), answer.service()), answer));
    List<Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    for (Watching watching : truth.facts(Watching.class).toList()) {
      for (String service : watching.services()) {
        Answered answer = last.get(new Query(watching.observer(), service));
        if (answer == null) {
          gaps.add(watching.observer() + " gave no answer for " + service);
          continue;
        }
        Reply expected = expected(truth, service);
        if (answer.reply().kind() != expected.kind()
            || !answer.reply().endpoints().equals(expected.endpoints())) {
          violations.add(new Violation(answer, "expected " + expected, truth.instances(service)));
        }
      }
    }
    for (Instance instance : truth.instances()) {
      Changed state = last(truth.changes(instance));
      if (state.state() == Changed.State.UNCERTAIN) {
        violations.add(new Violation(state, "its owner should have accepted the request"));
      }
    }
    return new Findings(last.size(), violations, gaps);
  }

  /** Returns the convergence deadline, which is extended if any member is paused. */
  public static long deadline(GroundTruth truth, long fromMillis) {
    String[] hosts =
        truth.facts(Watching.class).map(one -> one.observer().host()).toArray(String[]::new);
    return truth.deadline(
        fromMillis,
        Bounds.CONVERGENCE_MILLIS,
        outage -> outage.kind() == Outage.Kind.PAUSED,
        hosts);
  }

  private static Reply expected(GroundTruth truth, String service) {
    List<Instance> healthy =
        truth.instances(service).stream()
            .filter(instance -> last(truth.changes(instance)).state() == Changed.State.HEALTHY)
            .toList();
    List<Endpoint> endpoints = new ArrayList<>();
    for (Instance instance : healthy) {
      Addressed host = last(truth.addresses(instance.host()));
      endpoints.add(new Endpoint(host.address(), instance.port()));
    }
    return Reply.of(endpoints, /* stale= */ false, "what really runs");
  }

  private static <T> T last(List<T> list) {
    return list.get(list.size() - 1);
  }
}
