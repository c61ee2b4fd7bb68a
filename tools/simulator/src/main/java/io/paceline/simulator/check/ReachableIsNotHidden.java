package io.paceline.simulator.check;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Ping;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that no node hides a reachable member's instances (rule S1). A member may be hidden only
 * if it is {@linkplain Simulation#isReachable unreachable} now, if it was unreachable when the node
 * pinged it, or if jitter has delayed its acks for the whole wait that rule S2 requires. In that
 * case all of its instances must be hidden and, to avoid false negatives, the affected services
 * must no longer be reported as current.
 */
public final class ReachableIsNotHidden implements Checker {
  /** A ping that the member will ack. Its retransmissions have the same sequence number. */
  private record SentPing(String member, Duration firstSentAt, boolean acked) {}

  private final Simulation simulation;

  /** For each node, the members that have missed one of its pings since their last refutation. */
  private final PerNode<Set<String>> missed = new PerNode<>(HashSet::new);

  /** For each node, its pings to reachable members, by sequence number. */
  private final PerNode<Map<Long, SentPing>> sent = new PerNode<>(HashMap::new);

  private boolean hiding;

  public ReachableIsNotHidden(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    missed.forget(node);
    sent.forget(node);
  }

  @Override
  public void onSent(VirtualNode node, List<Message> parts) {
    if (parts.get(0) instanceof Ping ping && ping.target() != null) {
      if (reaches(node, ping.node(), ping.target())) {
        sent.of(node).putIfAbsent(ping.seqNo(), new SentPing(ping.node(), simulation.now(), false));
      } else {
        missed.of(node).add(ping.node());
      }
    }
  }

  @Override
  public void onReceiving(VirtualNode node, List<Message> parts) {
    for (Message part : parts) {
      if (part instanceof Ack ack) {
        sent.of(node)
            .computeIfPresent(
                ack.seqNo(),
                (seqNo, ping) -> new SentPing(ping.member(), ping.firstSentAt(), true));
      }
    }
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    Member member = event.member();
    if (!member.suspect()) {
      missed.of(node).remove(member.name());
    } else if (member.crashed()) {
      hiding = true;
      if (!missed.of(node).contains(member.name())
          && reaches(node, member.name(), PeerAddress.of(member.address()))
          && !isAckOverdue(node, member.name())) {
        throw simulation.broken(
            node, "hides the instances of " + member.name() + ", which it can reach");
      }
    }
  }

  /**
   * Returns whether the node has waited for an ack for as long as rule S2 requires, which is a
   * tenth of the probe timeout and at least three round trips. The network's jitter has no upper
   * bound, so no wait is long enough for every ack.
   */
  private boolean isAckOverdue(VirtualNode node, String member) {
    Duration shortestRoundTrip = simulation.networkOptions().minDelay().multipliedBy(2);
    Duration required =
        Collections.max(
            List.of(
                simulation.options().swim().probe().timeout().dividedBy(10),
                shortestRoundTrip.multipliedBy(3)));
    // The node's own clock may run fast.
    Duration drift =
        required.multipliedBy(simulation.options().clockDriftPpm()).dividedBy(1_000_000);
    Duration sentBy = simulation.now().minus(required).plus(drift);
    return sent.of(node).values().stream()
        .filter(ping -> ping.member().equals(member) && !ping.acked())
        .anyMatch(ping -> ping.firstSentAt().compareTo(sentBy) <= 0);
  }

  @Override
  public void onCatalogChanged(VirtualNode node, CatalogSnapshot before, CatalogSnapshot after) {
    if (hiding) {
      hiding = false;
      for (ServiceView view : before.services()) {
        ServiceView now = after.service(view.service());
        if (hasCrashed(now, after)) {
          throw simulation.broken(node, "shows an instance of a crashed member: " + now);
        }
        if (hasCrashed(view, after) && now.freshness().isCurrent()) {
          throw simulation.broken(node, "hides an instance, and stays current: " + now);
        }
      }
    }
  }

  private static boolean hasCrashed(ServiceView view, CatalogSnapshot catalog) {
    return view.entries().stream()
        .map(ServiceEntry::node)
        .map(owner -> catalog.node(owner.name()))
        .flatMap(Optional::stream)
        .anyMatch(NodeEntry::crashed);
  }

  /**
   * Returns whether the node can reach the member at an address, which it may have given up. The
   * member may not exist if its name came from a forged message.
   */
  private boolean reaches(VirtualNode node, String member, PeerAddress address) {
    return simulation.nodes().stream()
        .anyMatch(
            other ->
                other.name().equals(member)
                    && other.address().equals(address)
                    && simulation.isReachable(node, other));
  }
}
