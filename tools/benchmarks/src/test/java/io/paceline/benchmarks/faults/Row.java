package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.util.random.RandomGenerator;

/** One row of the fault matrix. Defines a fault, its expected outcome, and how to run a trial. */
interface Row {
  /** Returns the row's name, which has no spaces. */
  String name();

  /** Runs one trial on a healthy cluster. The caller repairs any remaining faults afterward. */
  Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException;
}
