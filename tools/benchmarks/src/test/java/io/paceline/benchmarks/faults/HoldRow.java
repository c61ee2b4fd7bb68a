package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A temporary network fault that must not cause any member to be declared dead.
 *
 * @param name the row name, without spaces
 * @param fault the fault to inject
 * @param hold how long the fault lasts
 */
record HoldRow(String name, Fault fault, Duration hold) implements Row {
  /** A network fault that can be injected into a cluster. */
  interface Fault {
    /**
     * Injects the fault.
     *
     * @param one a randomly chosen member
     * @param other a different randomly chosen member
     */
    void inject(AgentCluster cluster, int one, int other) throws IOException;
  }

  static HoldRow oneWayPartition(Duration hold) {
    return new HoldRow(
        "one-way-partition",
        (cluster, one, other) -> cluster.network().block(List.of(one), List.of(other)),
        hold);
  }

  @Override
  public Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException {
    int one = random.nextInt(cluster.size());
    List<Integer> others = cluster.others(one);
    long beganNanos = System.nanoTime();
    fault.inject(cluster, one, others.get(random.nextInt(others.size())));
    TimeUnit.NANOSECONDS.sleep(hold.toNanos());
    return Outcome.deaths(cluster.deathsSince(beganNanos, List.of()));
  }
}
