package io.paceline.benchmarks.calls;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** What all instances of a trial have printed about the requests that they got. Thread-safe. */
final class ExecutionLog implements Predicate<String> {
  private final Set<String> executed = new HashSet<>();
  private int repetitions;
  private long healthChecks;

  /** Takes a line of an instance's output. */
  @Override
  public synchronized boolean test(String line) {
    if (line.startsWith("executed ")) {
      repetitions += executed.add(line) ? 0 : 1;
      return true;
    }
    if (line.equals("checked")) {
      healthChecks++;
      return true;
    }
    return false;
  }

  /** Returns how many different calls were executed. */
  synchronized int calls() {
    return executed.size();
  }

  /** Returns how often a call was executed that had been executed before, at any instance. */
  synchronized int repetitions() {
    return repetitions;
  }

  synchronized long healthChecks() {
    return healthChecks;
  }
}
