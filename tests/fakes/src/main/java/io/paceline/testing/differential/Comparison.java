package io.paceline.testing.differential;

import io.paceline.testing.differential.Order.Kind;
import java.util.ArrayList;
import java.util.List;

/** Compares the two outcomes of a workload. It compares only counts, never timings. */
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
    // The plain side's failures at that instance must not hide failures at the healthy ones.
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
   * Adds a margin for noise to a count. A pool grows to the peak number of concurrent requests, so
   * two runs of the same client differ too. The margin does not grow with the number of requests.
   */
  private long about(long count) {
    return count + count / 2 + workload.concurrency() + 8;
  }

  private static boolean timedOut(Outcome outcome) {
    return outcome.failures().keySet().stream().anyMatch(order -> order.kind() == Kind.OVERDUE);
  }

  /** Formats each count, first without and then with Paceline. */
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
