package io.paceline.simulator.check;

import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that replaying a node's membership events yields {@code members()}. Each event must be a
 * valid transition, and every change must have an event.
 */
public final class EventsMatchMembers implements Checker {
  /** The member state that events report. It omits the incarnation, which can change silently. */
  private record Reported(
      PeerAddress address, Map<String, String> tags, MemberStatus status, boolean suspect) {
    private static Reported of(Member member) {
      // Serf has no event for "about to leave"
      MemberStatus status =
          member.status() == MemberStatus.LEAVING ? MemberStatus.ALIVE : member.status();
      return new Reported(
          PeerAddress.of(member.address()), member.tags(), status, member.suspect());
    }
  }

  private final Simulation simulation;
  private final PerNode<Map<String, Reported>> reported = new PerNode<>(TreeMap::new);

  public EventsMatchMembers(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    reported.forget(node);
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    Map<String, Reported> view = reported.of(node);
    String name = event.member().name();
    Reported before = view.get(name);
    boolean up = before != null && before.status.isUp();
    if (!fits(event, before != null, up)) {
      throw simulation.broken(node, "reports " + event + " of a member that was " + before);
    }
    if (event instanceof SerfMemberEvent.Reaped) {
      view.remove(name);
    } else {
      view.put(name, Reported.of(event.member()));
    }
  }

  private static boolean fits(SerfMemberEvent event, boolean known, boolean up) {
    if (event instanceof SerfMemberEvent.Joined) {
      return !up;
    }
    if (event instanceof SerfMemberEvent.Reaped) {
      return known && !up;
    }
    if (event instanceof SerfMemberEvent.Left) {
      return known; // a failed member may turn out to have left
    }
    return up;
  }

  @Override
  public void onSecond(Simulation all) {
    for (VirtualNode node : all.nodes()) {
      if (node.isUp()) {
        compare(node);
      }
    }
  }

  private void compare(VirtualNode node) {
    Map<String, Reported> shown = new TreeMap<>();
    node.members().forEach(member -> shown.put(member.name(), Reported.of(member)));
    if (!shown.equals(reported.of(node))) {
      throw simulation.broken(
          node, "shows " + shown + " while its events reported " + reported.of(node));
    }
  }
}
