package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.swim.BroadcastQueue.Broadcast;
import io.paceline.gossip.internal.swim.SwimView;
import io.paceline.gossip.internal.wire.SerfCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the local member's user events, no faster than the cluster can gossip them. Not
 * thread-safe.
 *
 * <p>Serf loses events even on a perfect network, in two ways:
 *
 * <ol>
 *   <li>It stamps and queues an event at once, and gossips the newest events first. Receivers
 *       reject events that are more than 512 Lamport ticks old, so most of a large burst is
 *       rejected. Here, an event gets its time only when the broadcast queue has room for it. Every
 *       member relays every event, so that queue reflects the load from all senders.
 *   <li>Gossip goes to random members, and sometimes misses one. Here, the sender also sends each
 *       event directly to its peers, and gossip only has to make up for lost packets.
 * </ol>
 */
final class EventSender {
  static final int MAX_WAITING_EVENTS = 4_096;

  /** The broadcast queue length at which events wait. So many small events fill a gossip packet. */
  static final int WINDOW = 32;

  /**
   * The maximum number of peers that get an event directly. In a larger LAN cluster, each member
   * retransmits an event at least 12 times, so gossip misses a member with a probability of e^-12.
   */
  static final int MAX_DIRECT_PEERS = 128;

  private record Waiting(long token, String name, Bytes payload) {}

  private final SwimView swim;
  private final long pollNanos;
  private final MemberDirectory directory;
  private final UserEvents events;
  private final SerfBroadcasts broadcasts;
  private final RandomGenerator random;
  private final Consumer<List<Long>> onSent;

  /** The events that have not been sent yet. A timer is set whenever there are any. */
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  private @Nullable Broadcast last;
  private boolean held;

  EventSender(
      SwimView swim,
      Duration gossipInterval,
      MemberDirectory directory,
      UserEvents events,
      SerfBroadcasts broadcasts,
      RandomGenerator random,
      Consumer<List<Long>> onSent) {
    this.swim = swim;
    this.pollNanos = gossipInterval.toNanos() / 4;
    this.directory = directory;
    this.events = events;
    this.broadcasts = broadcasts;
    this.random = random;
    this.onSent = onSent;
  }

  /** See {@link SerfProtocol#fireEvent}. */
  void fire(long nowNanos, long token, String name, Bytes payload) {
    requireFits(name, payload);
    if (waiting.size() == MAX_WAITING_EVENTS) {
      throw new IllegalStateException(
          MAX_WAITING_EVENTS + " events are already waiting to be sent");
    }
    waiting.add(new Waiting(token, name, payload));
    if (waiting.size() == 1) {
      sendWaiting(nowNanos);
    }
  }

  /** Rejects a user event that could be oversized, depending on the Lamport time that it gets. */
  static void requireFits(String name, Bytes payload) {
    int bytes = SerfCodec.encode(new UserEventMessage(Long.MAX_VALUE, name, payload, false)).size();
    if (bytes > UserEvents.MAX_BYTES) {
      throw new IllegalArgumentException(
          "user event takes " + bytes + " bytes, at most " + UserEvents.MAX_BYTES + " allowed");
    }
  }

  /** Holds or releases the queue. Peers would reject events stamped without the cluster's clock. */
  void setHeld(boolean value) {
    held = value;
  }

  private void sendWaiting(long nowNanos) {
    List<Long> tokens = new ArrayList<>();
    List<Bytes> bodies = new ArrayList<>();
    while (!held && !waiting.isEmpty() && hasRoom()) {
      Waiting event = waiting.remove();
      tokens.add(event.token());
      bodies.add(gossip(nowNanos, event));
    }
    if (!bodies.isEmpty()) {
      directory
          .random(random, MAX_DIRECT_PEERS, this::isCurrentPeer)
          .forEach(peer -> swim.sendUserBatch(peer.swim().address(), bodies));
      onSent.accept(tokens);
    }
    if (!waiting.isEmpty()) {
      swim.timers().at(nowNanos + pollNanos, this::sendWaiting);
    }
  }

  /** A member may always have one event in flight, so that a peer's burst cannot starve it. */
  private boolean hasRoom() {
    return broadcasts.eventsQueued() < WINDOW || last == null || last.isFinished() || !hasPeers();
  }

  private Bytes gossip(long nowNanos, Waiting event) {
    Bytes body = events.originate(nowNanos, event.name(), event.payload());
    if (hasPeers()) {
      last = broadcasts.event(body);
    }
    return body;
  }

  private boolean hasPeers() {
    return directory.anyLiveExcept(swim.local().name());
  }

  private boolean isCurrentPeer(MemberEntry entry) {
    return Members.isCurrent(entry.view()) && !entry.name().equals(swim.local().name());
  }
}
