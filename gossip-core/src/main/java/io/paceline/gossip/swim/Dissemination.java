package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Spreads broadcasts (SWIM section 4.1). They are piggybacked on outgoing packets, and sent in
 * gossip packets once per gossip interval on average.
 *
 * <p>memberlist uses a ticker, which delays a broadcast by half an interval at every hop. Here the
 * first broadcast after an idle period is sent immediately, and receivers forward it immediately.
 * Only broadcasts that follow soon after have to wait. The packet rate is the same.
 *
 * <p>That rate carries about 13 changes per second, but a rollout causes changes in proportion to
 * the cluster's size. So a large cluster sends further rounds while its packets are full (rule
 * M18).
 */
final class Dissemination {
  private static final int INTERVALS_TO_THE_DEAD = 10;

  private final SwimCore core;
  private final BroadcastQueue queue;
  private final long intervalNanos;

  /** The earliest time for the next gossip packets. */
  private long nextTickNanos;

  private DeadlineQueue.@Nullable Timer tick;
  private boolean delegateStarved;
  private boolean backlogged;

  Dissemination(SwimCore core) {
    this.core = core;
    int lengthMax = SwimLimits.BROADCASTS_PER_MEMBER_MAX * core.config.membersMax();
    this.queue = new BroadcastQueue(core.sizer, lengthMax);
    this.intervalNanos = core.config.gossip().interval().toNanos();
  }

  void start(long nowNanos) {
    nextTickNanos = nowNanos;
  }

  /** Queues a broadcast about a member, replacing any older one about that member. */
  BroadcastQueue.Broadcast broadcast(String about, Message message) {
    return queue.add(about, message);
  }

  /** Drops the queued broadcast about a member, if there is one. */
  void cancel(String about) {
    queue.cancel(about);
  }

  /** Sends a message, and piggybacks broadcasts on it if the address belongs to an alive member. */
  void sendWithBroadcasts(long nowNanos, PeerAddress to, Message message) {
    SwimMember member = core.table.at(to);
    if (member != null && getsBroadcasts(member)) {
      sendWithBroadcasts(nowNanos, member, message);
    } else {
      core.out.packet(to, List.of(message), false);
    }
  }

  /** Sends a message to an alive member, piggybacking as many broadcasts as fit. */
  void sendWithBroadcasts(long nowNanos, SwimMember to, Message message) {
    PacketBuilder packet = new PacketBuilder(to, to.address(), core.sizer);
    packet.begin(message);
    fill(nowNanos, packet);
    core.out.packet(packet.to(), packet.parts(), false);
  }

  /**
   * Fills a packet with broadcasts. SWIM's broadcasts go first, as in memberlist. But if they have
   * left no room for the delegate's broadcasts, the delegate goes first in the next packet. In a
   * rollout, the delegate's broadcasts would otherwise wait for seconds.
   */
  private void fill(long nowNanos, PacketBuilder packet) {
    boolean delegateFirst = delegateStarved;
    if (delegateFirst) {
      core.delegate.fill(nowNanos, packet);
    }
    if (!queue.isEmpty()) {
      queue.fill(packet, transmitsMax());
    }
    int parts = packet.parts().size();
    if (!delegateFirst) {
      core.delegate.fill(nowNanos, packet);
    }
    delegateStarved =
        !delegateFirst
            && core.delegate.hasBroadcasts()
            && packet.parts().size() <= parts + 1
            && isFull(packet);
  }

  private boolean isFull(PacketBuilder packet) {
    return packet.remaining() < core.sizer.packetBytesMax() / 4;
  }

  /** Returns whether the packets of the latest round of gossip were full. */
  boolean isBacklogged() {
    return backlogged;
  }

  private int transmitsMax() {
    return SwimMath.retransmitLimit(
        core.config.gossip().retransmitMultiplier(), core.clusterSize());
  }

  int queued() {
    return queue.size();
  }

  /**
   * Schedules the tick if broadcasts are queued; called after every input. No tick is used while
   * there are no peers, so that the first broadcast to a seed is not delayed.
   */
  void arm(long nowNanos) {
    if (hasBroadcasts() && (tick == null || !tick.isPending()) && core.table.size() > 1) {
      tick = core.timers.at(dueNanos(nowNanos), this::onTick);
    }
  }

  /** Returns the time of the next tick. After an idle interval, that is now (rule M7). */
  private long dueNanos(long nowNanos) {
    return nextTickNanos - nowNanos <= 0 ? nowNanos : nextTickNanos;
  }

  private void onTick(long nowNanos) {
    nextTickNanos = nowNanos + nextIntervalNanos();
    gossipToPeers(nowNanos);
    if (!hasBroadcasts()) {
      core.table.restartTurns(this::isPeerUp);
    }
    arm(nowNanos);
  }

  private void gossipToPeers(long nowNanos) {
    gossipRounds(nowNanos, this::isPeerUp);
    // Gossip to a recently dead member too, so that it can refute a false failure. It is an extra
    // target, because alive members would otherwise get little gossip after a mass failure.
    long recentNanos = INTERVALS_TO_THE_DEAD * intervalNanos;
    SwimMember dead = core.table.randomDead(nowNanos - recentNanos);
    if (dead != null && core.drawsContact()) {
      gossip(nowNanos, dead);
    }
  }

  private void gossipRounds(long nowNanos, Predicate<SwimMember> filter) {
    int rounds =
        Math.min(
            SwimLimits.GOSSIP_ROUNDS_MAX,
            1 + (core.clusterSize() - 1) / SwimLimits.SMALL_CLUSTER_MAX);
    do {
      boolean full = false;
      for (SwimMember member : core.table.inTurn(core.config.gossip().nodes(), filter)) {
        full |= isFull(gossip(nowNanos, member));
      }
      backlogged = full && hasBroadcasts();
    } while (backlogged && --rounds > 0);
  }

  private boolean hasBroadcasts() {
    return !queue.isEmpty() || core.delegate.hasBroadcasts();
  }

  /**
   * Sends a gossip packet to a member, and returns the packet. A suspect or dead member receives
   * only its own state. Its address may have been given to a member of another cluster, which would
   * merge the two clusters if it learned of a third member.
   */
  private PacketBuilder gossip(long nowNanos, SwimMember member) {
    PacketBuilder packet = new PacketBuilder(member, member.address(), core.sizer);
    if (getsBroadcasts(member)) {
      fill(nowNanos, packet);
    } else {
      packet.begin(member.suspectOrDeadMessage(core.localName));
    }
    if (!packet.parts().isEmpty()) {
      boolean checksum = member.versions().protocolMax() >= Versions.CRC;
      core.out.packet(member.address(), packet.parts(), checksum);
    }
    return packet;
  }

  /**
   * Returns the gossip interval with jitter. Members that received a broadcast at the same moment
   * must not gossip in lockstep. When a partition heals, each half would otherwise use up the
   * retransmissions internally before it knows the members of the other half.
   */
  private long nextIntervalNanos() {
    return intervalNanos / 2 + core.random.nextLong(intervalNanos);
  }

  private boolean getsBroadcasts(SwimMember member) {
    return member.state() == SwimState.ALIVE;
  }

  private boolean isPeerUp(SwimMember member) {
    return member.state().isUp() && !core.isLocal(member.name());
  }
}
