package io.paceline.benchmarks.calls;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Counts the requests that the instances received, based on their log output. Thread-safe. */
final class ExecutionLog implements Predicate<String> {
  private final Set<String> executed = new HashSet<>();
  private int duplicates;
  private long healthChecks;

  /** Parses a line of an instance's output. */
  @Override
  public synchronized boolean test(String line) {
    if (line.startsWith("executed ")) {
      duplicates += executed.add(line) ? 0 : 1;
      return true;
    }
    if (line.equals("checked")) {
      healthChecks++;
      return true;
    }
    return false;
  }

  /** Returns the number of distinct requests that were executed. */
  synchronized int calls() {
    return executed.size();
  }

  /** Returns the number of duplicate executions across all instances. */
  synchronized int duplicates() {
    return duplicates;
  }

  synchronized long healthChecks() {
    return healthChecks;
  }
}
