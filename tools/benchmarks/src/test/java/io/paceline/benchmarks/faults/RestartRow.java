package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Kills a member, restarts it under the same name at a new address, and measures how long all peers
 * take to see the new process. A tag identifies each process.
 */
record RestartRow() implements Row {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration NEW_ADDRESS_MAX = Duration.ofSeconds(30);
  // The number of seed members. They are never moved because their addresses must stay fixed.
  private static final int SEEDS = 2;

  @Override
  public String name() {
    return "restart-moved";
  }

  @Override
  public Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException {
    int victim = SEEDS + random.nextInt(cluster.size() - SEEDS);
    long beganNanos = System.nanoTime();
    cluster.agent(victim).kill();
    cluster.network().move(victim);
    long startedNanos = System.nanoTime();
    cluster.start(victim);
    Visibility seen = Visibility.of(cluster, victim, startedNanos);
    boolean visible = cluster.views().await(seen::isComplete, PATIENCE);
    int wrong = cluster.deathsSince(beganNanos, List.of(victim));
    List<Duration> fromBound = seen.sinceBound();
    boolean inTime = visible && Collections.max(fromBound).compareTo(NEW_ADDRESS_MAX) <= 0;
    String note = cluster.isRunning(victim) ? "" : "the new process gave up";
    Outcome outcome = new Outcome(inTime && wrong == 0, wrong, measurements(seen, visible), note);
    comeHome(cluster, victim);
    return outcome;
  }

  private static Map<String, List<Duration>> measurements(Visibility seen, boolean visible) {
    Map<String, List<Duration>> measurements = new LinkedHashMap<>();
    List<Duration> fromBound = new ArrayList<>(seen.sinceBound());
    if (!visible) {
      fromBound.add(PATIENCE);
    }
    measurements.put("visible at each, from its bind", fromBound);
    measurements.put("from its exec", seen.sinceStart());
    return measurements;
  }

  /**
   * Moves the member back to its original address so that the next trial doesn't start with a
   * failed member.
   */
  private static void comeHome(AgentCluster cluster, int victim)
      throws IOException, InterruptedException {
    cluster.agent(victim).kill();
    cluster.views().await(() -> cluster.isFailedAtOthers(victim), PATIENCE);
    cluster.network().heal();
    cluster.network().move(victim);
  }
}
