package io.paceline.gossip.internal.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.UserMessage;
import io.paceline.gossip.internal.swim.BroadcastQueue;
import io.paceline.gossip.internal.swim.BroadcastQueue.Broadcast;
import io.paceline.gossip.internal.swim.MessageSizer;
import io.paceline.gossip.internal.swim.PacketBuilder;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The Serf layer's three broadcast queues. Intents have the highest priority, followed by queries
 * and then events. Messages from peers are forwarded unchanged. Not thread-safe.
 */
final class SerfBroadcasts {
  /** The maximum length of each queue, the same as in Serf. */
  static final int MAX_LENGTH = 4096;

  private final MessageSizer sizer;
  private final BroadcastQueue intents;
  private final BroadcastQueue queries;
  private final BroadcastQueue events;

  SerfBroadcasts(MessageSizer sizer) {
    this.sizer = sizer;
    this.intents = new BroadcastQueue(sizer, MAX_LENGTH);
    this.queries = new BroadcastQueue(sizer, MAX_LENGTH);
    this.events = new BroadcastQueue(sizer, MAX_LENGTH);
  }

  /** Queues an intent for broadcast, replacing any queued intent for the same member. */
  Broadcast intent(String node, Bytes body) {
    return intents.add(node, new UserMessage(body));
  }

  void query(Bytes body) {
    queries.add(null, new UserMessage(body));
  }

  Broadcast event(Bytes body) {
    return events.add(null, new UserMessage(body));
  }

  /** Returns the number of events that this member is gossiping, including those of its peers. */
  int eventsQueued() {
    return events.size();
  }

  /**
   * Returns whether a body is small enough to broadcast. A message received over a stream may be
   * too large for a packet, in which case it is applied but not rebroadcast.
   */
  boolean fits(Bytes body) {
    return sizer.bytes(new UserMessage(body)) <= intents.maxPacketBytes();
  }

  void fill(PacketBuilder packet, int maxTransmits) {
    intents.fill(packet, maxTransmits);
    queries.fill(packet, maxTransmits);
    events.fill(packet, maxTransmits);
  }

  /** Returns the length of each queue, keyed by queue name. */
  Map<String, Integer> sizes() {
    Map<String, Integer> sizes = new LinkedHashMap<>();
    sizes.put("intents", intents.size());
    sizes.put("queries", queries.size());
    sizes.put("events", events.size());
    return sizes;
  }

  boolean isEmpty() {
    return intents.isEmpty() && queries.isEmpty() && events.isEmpty();
  }
}
