package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.random.RandomGenerator;

/** One row of the matrix: a fault, its expected outcome, and the steps of a trial. */
interface Row {
  /** Short, without spaces: it is typed. */
  String name();

  /** For the table. */
  String expected();

  /** About how long a trial takes, for planning. */
  Duration length();

  /** False for a row that needs services, which Serf does not have. */
  default boolean appliesToSerf() {
    return true;
  }

  /**
   * Does one trial in a healthy cluster. Whatever it leaves behind, the cluster is healed after it.
   */
  Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException;
}
