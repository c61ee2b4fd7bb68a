package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** One row of the matrix: a fault, its expected outcome, and the steps of a trial. */
interface Row {
  /** Returns the row's command-line name, which has no spaces. */
  String name();

  /** Describes the expected outcome for the results table. */
  String expected();

  /** Returns the approximate duration of a trial, for scheduling. */
  Duration length();

  /** False for a row that needs services, which Serf does not have. */
  default boolean appliesToSerf() {
    return true;
  }

  /** Runs one trial on a healthy cluster. The caller repairs any remaining faults afterward. */
  Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException;
}
