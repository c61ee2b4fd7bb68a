package io.paceline.simulator.check;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.List;

/**
 * Checks that an isolated node never reports a service as nonexistent. If a node with several peers
 * suspects one and declares it dead without receiving any message in between, its catalog must not
 * be current.
 */
public final class IsolatedIsNotCurrent implements Checker {
  private static final class Silence {
    boolean receiving;

    /** The member list as of the last message received. */
    List<Member> members = List.of();
  }

  private final Simulation simulation;
  private final PerNode<Silence> silences = new PerNode<>(Silence::new);

  public IsolatedIsNotCurrent(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    silences.forget(node);
  }

  @Override
  public void onReceiving(VirtualNode node) {
    silences.of(node).receiving = true;
  }

  @Override
  public void onSettled(VirtualNode node) {
    Silence silence = silences.of(node);
    if (silence.receiving) {
      silence.receiving = false;
      silence.members = node.members();
    }
  }

  @Override
  public void onMembership(VirtualNode node, MembershipEvent event) {
    Silence silence = silences.of(node);
    if (silence.receiving || !(event instanceof MembershipEvent.Failed)) {
      return;
    }
    String peer = event.member().name();
    boolean suspectedInSilence =
        Members.find(silence.members, peer).filter(member -> !member.suspect()).isPresent();
    long alive = node.members().stream().filter(m -> m.status() == MemberStatus.ALIVE).count();
    if (suspectedInSilence && alive > 1 && node.catalog().freshness().isCurrent()) {
      throw simulation.broken(node, "is isolated, declares " + peer + " dead, and stays current");
    }
  }
}
