package io.paceline.simulator.check;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.gossip.internal.swim.Tuning;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that suspicion precedes death. The first node to declare an incarnation dead must have
 * suspected it for at least the suspect's minimum suspicion timeout, by its own clock. Other nodes
 * may accept that declaration sooner. A member may be reported as left only if it was ordered to
 * leave.
 */
public final class DeathNeedsSuspicion implements Checker {
  private record Verdict(String member, long incarnation) {}

  private record Suspected(long incarnation, long sinceNanos, long leastNanos) {}

  private final Simulation simulation;
  private final PerNode<Map<String, Suspected>> suspected = new PerNode<>(HashMap::new);
  private final PerNode<Set<String>> up = new PerNode<>(HashSet::new);
  private final Set<Verdict> verdicts = new HashSet<>();

  public DeathNeedsSuspicion(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    suspected.forget(node);
    up.forget(node);
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    Member member = event.member();
    if (member.status().isUp()) {
      up.of(node).add(member.name());
    } else {
      up.of(node).remove(member.name());
    }
    if (event instanceof SerfMemberEvent.Failed) {
      onFailed(node, member);
    } else if (event instanceof SerfMemberEvent.Left && !isLeaveRequested(member)) {
      throw simulation.broken(node, "says that " + member.name() + " left, which it did not");
    }
    if (member.suspect() && member.status().isUp()) {
      onSuspected(node, member);
    } else {
      suspected.of(node).remove(member.name());
    }
  }

  private void onSuspected(VirtualNode node, Member member) {
    Suspected before = suspected.of(node).get(member.name());
    if (before == null || before.incarnation != member.incarnation()) {
      suspected
          .of(node)
          .put(
              member.name(),
              new Suspected(member.incarnation(), node.localNanos(), leastNanos(node, member)));
    }
  }

  /**
   * Returns the minimum suspicion timeout. It takes the cluster size from the events so far,
   * because the member list may have grown later in the same input.
   */
  private long leastNanos(VirtualNode node, Member suspect) {
    int members = Math.max(1, up.of(node).size());
    return Tuning.fromTags(suspect.tags()).minSuspicionNanos(simulation.options().swim(), members);
  }

  private void onFailed(VirtualNode node, Member member) {
    boolean first = verdicts.add(new Verdict(member.name(), member.incarnation()));
    if (first && !isLeaveRequested(member)) {
      requireRun(node, member, suspected.of(node).get(member.name()));
    }
  }

  private boolean isLeaveRequested(Member member) {
    return simulation.node(member.name()).isLeaveRequested();
  }

  private void requireRun(VirtualNode node, Member member, @Nullable Suspected suspicion) {
    if (suspicion == null || suspicion.incarnation != member.incarnation()) {
      throw simulation.broken(
          node,
          "is the first to declare " + member.name() + " dead and had not suspected it: " + member);
    }
    long ran = node.localNanos() - suspicion.sinceNanos;
    if (ran < suspicion.leastNanos) {
      throw simulation.broken(
          node,
          "declares "
              + member.name()
              + " dead after a suspicion of "
              + ran / 1_000_000
              + " ms, at least "
              + suspicion.leastNanos / 1_000_000
              + " ms are required");
    }
  }
}
