package io.paceline.simulator.check;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Alive;
import io.paceline.gossip.internal.message.Message.Dead;
import io.paceline.gossip.internal.message.Message.Suspect;
import io.paceline.gossip.internal.message.MessageType;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.gossip.internal.swim.SwimMath;
import io.paceline.simulator.Checker;
import io.paceline.simulator.Simulation;
import io.paceline.simulator.VirtualNode;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no node sends a broadcast more often than the retransmit limit for its member count
 * allows. The limit applies separately to alive members and to dead ones, which need the broadcast
 * in order to refute it.
 *
 * <p>Broadcasts are compared by identity, so an equal message created later, for example for a new
 * suspicion, is counted separately. When the codec is bypassed, a peer may send back the same
 * object, and the node rebroadcasts it if the member was purged or has rejoined. A member's count
 * is therefore reset whenever the node's view of that member changes. Because the reset may come
 * later in the same input, violations are reported only after the input has been processed.
 */
public final class BroadcastsStop implements Checker {
  private static final Set<MessageType> BROADCAST_TYPES =
      EnumSet.of(MessageType.ALIVE, MessageType.SUSPECT, MessageType.DEAD, MessageType.USER);

  /**
   * The maximum number of broadcasts tracked per node. The counts are cleared at this size so that
   * finished broadcasts do not accumulate.
   */
  private static final int MAX_TRACKED_BROADCASTS = 4096;

  private final Simulation simulation;
  private final PerNode<Map<Message, Integer>> sent = new PerNode<>(IdentityHashMap::new);

  /** The broadcast that exceeded its limit during the current input, if any. */
  private @Nullable Message tooOften;

  public BroadcastsStop(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public void onStarted(VirtualNode node) {
    sent.forget(node);
  }

  @Override
  public void onSent(VirtualNode node, List<Message> parts) {
    for (Message part : parts) {
      if (BROADCAST_TYPES.contains(part.type())) {
        count(node, part);
      }
    }
  }

  private void count(VirtualNode node, Message part) {
    Map<Message, Integer> counts = sent.of(node);
    if (counts.size() >= MAX_TRACKED_BROADCASTS) {
      counts.clear();
    }
    int times = counts.merge(part, 1, Integer::sum);
    if (times > minTransmits() && times > maxTransmits()) {
      tooOften = part;
    }
  }

  @Override
  public void onMembership(VirtualNode node, SerfMemberEvent event) {
    String member = event.member().name();
    sent.of(node).keySet().removeIf(broadcast -> member.equals(about(broadcast)));
  }

  private static @Nullable String about(Message broadcast) {
    return switch (broadcast.type()) {
      case ALIVE -> ((Alive) broadcast).node();
      case SUSPECT -> ((Suspect) broadcast).node();
      case DEAD -> ((Dead) broadcast).node();
      default -> null;
    };
  }

  @Override
  public void onSettled(VirtualNode node) {
    Message broadcast = tooOften;
    tooOften = null;
    Integer times = broadcast == null ? null : sent.of(node).get(broadcast);
    if (times != null) {
      throw simulation.broken(node, "sends for the " + times + "th time: " + broadcast);
    }
  }

  /** Returns the limit for a two-member cluster, a cheap lower bound that usually suffices. */
  private int minTransmits() {
    return 2 * SwimMath.retransmitLimit(multiplier(), 2);
  }

  /** Returns the retransmit limit for the full cluster size, an upper bound on any node's limit. */
  private int maxTransmits() {
    return 2 * SwimMath.retransmitLimit(multiplier(), simulation.nodes().size());
  }

  private int multiplier() {
    return simulation.options().swim().gossip().retransmitMultiplier();
  }
}
