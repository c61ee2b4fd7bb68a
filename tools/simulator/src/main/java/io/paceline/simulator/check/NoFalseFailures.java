package io.paceline.simulator.check;

import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;

/**
 * Checks that no member is suspected or declared dead while the network is lossless and all
 * processes are running. Use this checker only in runs without faults.
 */
public final class NoFalseFailures implements Checker {
  private final Simulation simulation;

  public NoFalseFailures(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    boolean accused = event.member().suspect() || event instanceof SerfMemberEvent.Failed;
    if (accused && !simulation.node(event.member().name()).isLeaveRequested()) {
      throw simulation.broken(node, "suspects or fails a member without a fault: " + event);
    }
  }
}
