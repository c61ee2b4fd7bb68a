package io.paceline.benchmarks.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Pauses a member with {@code SIGSTOP}, like a long garbage collection. A short pause must cause no
 * failure. After a long one the member must rejoin quickly. Its peers must never fail.
 *
 * @param pause the length of the pause
 * @param verdict whether the member may be declared dead
 */
record PauseRow(Duration pause, Verdict verdict) implements Row {
  /** How long to keep watching after the pause. This exceeds the maximum suspicion timeout. */
  private static final Duration AFTER = Duration.ofSeconds(26);

  private static final Duration BACK_MAX = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  enum Verdict {
    NEVER_FAILED("no false failures"),
    MAY_FAIL("no peer failed; alive at all peers 5 s after the pause"),
    MUST_FAIL("failed at all peers, no peer failed; alive again 5 s after the pause");

    private final String text;

    Verdict(String text) {
      this.text = text;
    }
  }

  @Override
  public String name() {
    return "pause-" + Distribution.text(pause) + "s";
  }

  @Override
  public String expected() {
    return verdict.text;
  }

  @Override
  public Duration length() {
    return pause.plus(AFTER);
  }

  @Override
  public Outcome run(AgentCluster cluster, RandomGenerator random)
      throws IOException, InterruptedException {
    int victim = random.nextInt(cluster.size());
    long beganNanos = System.nanoTime();
    cluster.agent(victim).signal("STOP");
    TimeUnit.NANOSECONDS.sleep(pause.toNanos());
    boolean failed = cluster.isFailedAtOthers(victim);
    long resumedNanos = System.nanoTime();
    cluster.agent(victim).signal("CONT");
    TimeUnit.NANOSECONDS.sleep(AFTER.toNanos());
    boolean back = cluster.views().await(cluster::allSeeAll, PATIENCE);
    List<Integer> exempt = verdict == Verdict.NEVER_FAILED ? List.of() : List.of(victim);
    int wrong = cluster.deathsSince(beganNanos, exempt);
    List<Duration> delays = back(cluster, victim, resumedNanos);
    boolean inTime = back && delays.stream().allMatch(d -> d.compareTo(BACK_MAX) <= 0);
    boolean asExpected = wrong == 0 && inTime && (failed || verdict != Verdict.MUST_FAIL);
    return new Outcome(asExpected, wrong, measurements(delays), "");
  }

  private Map<String, List<Duration>> measurements(List<Duration> delays) {
    return verdict == Verdict.NEVER_FAILED ? Map.of() : Map.of("back at each", delays);
  }

  /** Returns how long each peer took to report the member as alive after it resumed. */
  private static List<Duration> back(AgentCluster cluster, int victim, long resumedNanos) {
    String name = AgentCluster.name(victim);
    List<Duration> delays = new ArrayList<>();
    cluster
        .views()
        .since(resumedNanos, s -> s.subject().equals(name) && s.type() == MemberEvent.Type.JOIN)
        .forEach(s -> delays.add(Duration.ofNanos(s.atNanos() - resumedNanos)));
    return delays;
  }
}
