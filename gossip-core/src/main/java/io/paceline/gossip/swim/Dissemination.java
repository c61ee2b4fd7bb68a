package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.message.Versions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How news travel (SWIM section 4.1): they ride on every packet that leaves, and on packets of
 * their own, once per gossip interval on average.
 *
 * <p>memberlist has a ticker, so that a rumour waits for half an interval at every hop. Here the
 * first news after a silence leave at once, and who hears them passes them on at once; only what
 * comes up soon after that has to wait. No more packets are sent for it.
 */
final class Dissemination {
  private static final int INTERVALS_TO_THE_DEAD = 10;

  private final SwimCore core;
  private final BroadcastQueue queue;
  private final long intervalNanos;

  /** When packets of news may leave again. */
  private long nextTickNanos;

  private DeadlineQueue.@Nullable Timer tick;

  Dissemination(SwimCore core) {
    this.core = core;
    this.queue = new BroadcastQueue(core.sizer(), broadcastsMax(core));
    Duration interval = core.config().gossip().interval();
    this.intervalNanos = interval.toNanos();
  }

  private static int broadcastsMax(SwimCore core) {
    return SwimLimits.BROADCASTS_PER_MEMBER_MAX * core.config().admission().membersMax();
  }

  void start(long nowNanos) {
    nextTickNanos = nowNanos;
  }

  /** Queues news about a member; it replaces older news about the same one. */
  BroadcastQueue.Broadcast broadcast(String about, Message message) {
    return queue.add(about, message);
  }

  /** Sends one message, with broadcasts beside it if an alive member has the address. */
  void sendWithBroadcasts(long nowNanos, PeerAddress to, Message message) {
    SwimMember member = core.table().at(to);
    if (member != null && member.state() == SwimState.ALIVE) {
      sendWithBroadcasts(nowNanos, member, message);
    } else {
      core.out().packet(to, List.of(message), false);
    }
  }

  /** Sends one message to an alive member, with as many broadcasts as fit beside it. */
  void sendWithBroadcasts(long nowNanos, SwimMember to, Message message) {
    PacketBuilder packet = new PacketBuilder(to, to.address(), core.sizer());
    packet.begin(message);
    fill(nowNanos, packet);
    core.out().packet(packet.to(), packet.parts(), false);
  }

  private void fill(long nowNanos, PacketBuilder packet) {
    if (!queue.isEmpty()) {
      queue.fill(packet, transmitsMax());
    }
    core.delegate().fill(nowNanos, packet);
  }

  private int transmitsMax() {
    return SwimMath.retransmitLimit(
        core.config().gossip().retransmitMultiplier(), core.clusterSize());
  }

  /** How much waits to be sent. */
  int queued() {
    return queue.size();
  }

  /**
   * Called after every input: arms the tick if something waits for it. As long as nobody else is
   * known none is spent, since the first news to a seed that was found shall not have to wait.
   */
  void arm(long nowNanos) {
    boolean waiting = !queue.isEmpty() || core.delegate().hasBroadcasts();
    if (waiting && (tick == null || !tick.isPending()) && core.table().size() > 1) {
      boolean silent = nextTickNanos - nowNanos <= 0;
      tick = core.timers().at(silent ? nowNanos : nextTickNanos, this::onTick);
    }
  }

  private void onTick(long nowNanos) {
    nextTickNanos = nowNanos + nextIntervalNanos();
    int nodes = core.config().gossip().nodes();
    core.table().inTurn(nodes, this::isPeerUp).forEach(member -> gossip(nowNanos, member));
    // One that is wrongly dead hears it and refutes; later it hears it when it pings a member. It
    // takes no turn of the others: after a mass failure they would hardly hear anything.
    long recentNanos = INTERVALS_TO_THE_DEAD * intervalNanos;
    core.table().deadInTurn(nowNanos - recentNanos).forEach(member -> gossip(nowNanos, member));
    arm(nowNanos);
  }

  /**
   * A suspect or dead member hears only what is said about itself. Its address may have been given
   * to a member of another cluster, which would merge both if it heard of a third member.
   */
  private void gossip(long nowNanos, SwimMember member) {
    PacketBuilder packet = new PacketBuilder(member, member.address(), core.sizer());
    if (member.state() == SwimState.ALIVE) {
      fill(nowNanos, packet);
    } else {
      packet.begin(member.accusation(core.localName()));
    }
    if (!packet.parts().isEmpty()) {
      boolean checksum = member.versions().protocolMax() >= Versions.CRC;
      core.out().packet(member.address(), packet.parts(), checksum);
    }
  }

  /**
   * The interval on average. Who heard the same news at the same moment must not go on speaking in
   * step: where the halves of a cluster meet again, each half would tell the news to itself until
   * nobody passes them on, before it knows whom there is to tell in the other.
   */
  private long nextIntervalNanos() {
    return intervalNanos / 2 + core.random().nextLong(intervalNanos);
  }

  private boolean isPeerUp(SwimMember member) {
    return member.state().isUp() && !core.isLocal(member.name());
  }
}
