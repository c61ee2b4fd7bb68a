package io.paceline.testing.differential;

import io.paceline.testing.differential.Order.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares a workload's outcomes with and without Paceline. Only counts are compared, never
 * timings.
 */
record Comparison(Workload workload, Outcome plain, Outcome paceline) {
  /** Returns the ways in which Paceline did worse than the plain client, if any. */
  List<String> violations() {
    List<String> violations = new ArrayList<>();
    if (plain.failures().size() >= workload.requests()) {
      violations.add("the plain side does not work: " + plain.someFailures());
    }
    if (paceline.failures().size() > plain.failures().size()) {
      violations.add("more failures: " + paceline.someFailures());
    }
    // When an instance is down, require every GET to succeed. Comparing totals is not enough,
    // because the plain client's failures on that instance could mask Paceline failures on healthy
    // ones.
    if (workload.fault().isInstanceDown()
        && paceline.failures().keySet().stream().anyMatch(Order::isGet)) {
      violations.add("a GET was not retried at a healthy instance: " + paceline.someFailures());
    }
    if (!paceline.duplicates().isEmpty()) {
      violations.add("executed twice: " + paceline.duplicates());
    }
    if (timedOut(plain) && !timedOut(paceline)) {
      violations.add("a request outlasted the client's timeout");
    }
    if (paceline.connections() > about(plain.connections()) + workload.instances()) {
      violations.add("too many connections");
    }
    if (paceline.threads() > about(plain.threads())) {
      violations.add("too many threads");
    }
    return violations;
  }

  /**
   * Returns the count plus a noise margin. Counts vary even between runs of the same client,
   * because pool sizes depend on peak concurrency. The margin is independent of the number of
   * requests.
   */
  private long about(long count) {
    return count + count / 2 + workload.concurrency() + 8;
  }

  private static boolean timedOut(Outcome outcome) {
    return outcome.failures().keySet().stream().anyMatch(order -> order.kind() == Kind.OVERDUE);
  }

  /** Summarizes the counts, showing the plain client's value followed by Paceline's. */
  String summary() {
    return "failures %s -> %s, duplicates %s -> %s, connections %s -> %s, threads %s -> %s"
        .formatted(
            plain.failures().size(),
            paceline.failures().size(),
            plain.duplicates().size(),
            paceline.duplicates().size(),
            plain.connections(),
            paceline.connections(),
            plain.threads(),
            paceline.threads());
  }
}
