package io.paceline.benchmarks.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Kills a member with {@code kill -9} and measures how long each peer takes to detect the failure.
 */
record CrashRow() implements Row {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @Override
  public String name() {
    return "kill";
  }

  @Override
  public Outcome run(AgentCluster cluster, RandomGenerator random) throws InterruptedException {
    int victim = random.nextInt(cluster.size());
    long killedNanos = System.nanoTime();
    cluster.agent(victim).kill();
    boolean noticed = cluster.views().await(() -> cluster.isFailedAtOthers(victim), PATIENCE);
    int wrong = cluster.deathsSince(killedNanos, List.of(victim));
    List<Duration> each = new ArrayList<>();
    cluster
        .views()
        .since(killedNanos, s -> s.type() == MemberEvent.Type.FAILED)
        .forEach(s -> each.add(Duration.ofNanos(s.atNanos() - killedNanos)));
    Map<String, List<Duration>> measurements = new LinkedHashMap<>();
    measurements.put("failed at each", each);
    if (!each.isEmpty()) {
      measurements.put("at the last", List.of(Collections.max(each)));
    }
    return new Outcome(noticed && wrong == 0, wrong, measurements, "");
  }
}
