package io.paceline.benchmarks.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures how long peers take to see a restarted member. */
final class Visibility {
  private final AgentCluster cluster;
  private final int member;
  private final long startedNanos;

  private Visibility(AgentCluster cluster, int member, long startedNanos) {
    this.cluster = cluster;
    this.member = member;
    this.startedNanos = startedNanos;
  }

  static Visibility of(AgentCluster cluster, int member, long startedNanos) {
    return new Visibility(cluster, member, startedNanos);
  }

  boolean isComplete() {
    return events().size() == cluster.size() - 1;
  }

  /** Returns each peer's first event about the restarted member. */
  private List<MemberEvent> events() {
    String name = AgentCluster.name(member);
    List<MemberEvent> first = new ArrayList<>();
    cluster
        .views()
        .since(
            startedNanos,
            s -> s.subject().equals(name) && !s.observer().equals(name) && s.type().isUp())
        .forEach(
            s -> {
              if (first.stream().noneMatch(f -> f.observer().equals(s.observer()))) {
                first.add(s);
              }
            });
    return first;
  }

  /**
   * Returns how long each peer took to see the member, measured from when the member bound its port
   * so that process startup is excluded.
   */
  List<Duration> sinceBound() {
    return delays(cluster.boundNanos(member));
  }

  List<Duration> sinceStart() {
    return delays(startedNanos);
  }

  private List<Duration> delays(long fromNanos) {
    return events().stream()
        .map(s -> Duration.ofNanos(Math.max(0, s.atNanos() - fromNanos)))
        .toList();
  }
}
