package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A queue of broadcasts waiting to be piggybacked on packets (memberlist: TransmitLimitedQueue).
 * Each broadcast is transmitted a limited number of times. The least transmitted are sent first,
 * with ties going to the longest and then the newest. A keyed broadcast replaces any queued
 * broadcast with the same key. Not thread-safe.
 *
 * <p>As in memberlist, long messages go first because they are the hardest to fit. Shorter messages
 * fill the remaining space.
 */
public final class BroadcastQueue {
  /** A queued message and its transmission count. */
  public static final class Broadcast {
    private final Message message;
    private final @Nullable String key;
    private final int bytes;
    private final long sequence;
    private int transmits;
    private boolean queued = true;

    private Broadcast(Message message, @Nullable String key, int bytes, long sequence) {
      this.message = message;
      this.key = key;
      this.bytes = bytes;
      this.sequence = sequence;
    }

    /**
     * Returns whether the broadcast has reached the retransmit limit, or was replaced or dropped.
     */
    public boolean isFinished() {
      return !queued;
    }

    /**
     * Returns a search key for the first broadcast that fits and has the same transmission count.
     */
    private Broadcast firstThatFits(int maxBytes) {
      Broadcast place = new Broadcast(message, null, maxBytes, Long.MAX_VALUE);
      place.transmits = transmits;
      return place;
    }

    private static int order(Broadcast a, Broadcast b) {
      int byTransmits = Integer.compare(a.transmits, b.transmits);
      if (byTransmits != 0) {
        return byTransmits;
      }
      int byBytes = Integer.compare(b.bytes, a.bytes);
      return byBytes != 0 ? byBytes : Long.compare(b.sequence, a.sequence);
    }
  }

  private final MessageSizer sizer;
  private final int maxLength;
  private final TreeSet<Broadcast> queue = new TreeSet<>(Broadcast::order);
  private final Map<String, Broadcast> byKey = new LinkedHashMap<>();
  private long sequence;

  /**
   * Creates an empty queue.
   *
   * @param maxLength the maximum queue length; on overflow, the broadcasts that have been sent most
   *     often are dropped
   */
  public BroadcastQueue(MessageSizer sizer, int maxLength) {
    this.sizer = sizer;
    this.maxLength = maxLength;
  }

  /**
   * Queues a message.
   *
   * @param key if non-null, the message replaces any queued message with the same key
   * @throws IllegalArgumentException if the message is too large for any packet, in which case it
   *     is not queued
   */
  public Broadcast add(@Nullable String key, Message message) {
    int bytes = sizer.bytes(message);
    if (bytes > maxPacketBytes()) {
      throw new IllegalArgumentException(
          "a broadcast of " + bytes + " bytes does not fit into a packet of " + maxPacketBytes());
    }
    Broadcast broadcast = new Broadcast(message, key, bytes, sequence++);
    if (key != null) {
      Broadcast replaced = byKey.put(key, broadcast);
      if (replaced != null) {
        replaced.queued = false;
        queue.remove(replaced);
      }
    }
    queue.add(broadcast);
    while (queue.size() > maxLength) {
      drop(queue.last());
    }
    return broadcast;
  }

  /** Removes the broadcast queued under a key, if any. */
  void cancel(String key) {
    Broadcast broadcast = byKey.get(key);
    if (broadcast != null) {
      drop(broadcast);
    }
  }

  /** Returns the maximum message size that {@link #add} accepts. */
  public int maxPacketBytes() {
    return sizer.maxPacketBytes() - PacketBuilder.OVERHEAD_BYTES;
  }

  /**
   * Fills a packet with as many broadcasts as fit and increments their transmission counts.
   *
   * @param maxTransmits how many times each broadcast may be sent in total
   */
  public void fill(PacketBuilder packet, int maxTransmits) {
    if (queue.isEmpty()) {
      return;
    }
    for (Broadcast broadcast : pick(packet)) {
      broadcast.transmits++;
      if (broadcast.transmits >= maxTransmits) {
        drop(broadcast);
      } else {
        queue.add(broadcast);
      }
    }
  }

  /**
   * Moves as many broadcasts as fit from the queue into the packet. They must be dequeued because
   * the queue is sorted by transmission count, which is about to change.
   */
  private List<Broadcast> pick(PacketBuilder packet) {
    List<Broadcast> picked = new ArrayList<>();
    @Nullable Broadcast next = queue.first();
    while (next != null && packet.remaining() > 0) {
      if (next.bytes > packet.remaining()) {
        // Skipping ahead avoids scanning a long queue when the packet is nearly full.
        next = queue.ceiling(next.firstThatFits(packet.remaining()));
        continue;
      }
      Broadcast after = queue.higher(next);
      packet.add(next.message, next.bytes);
      queue.remove(next);
      picked.add(next);
      next = after;
    }
    return picked;
  }

  private void drop(Broadcast broadcast) {
    queue.remove(broadcast);
    broadcast.queued = false;
    if (broadcast.key != null) {
      byKey.remove(broadcast.key, broadcast);
    }
  }

  public int size() {
    return queue.size();
  }

  public boolean isEmpty() {
    return queue.isEmpty();
  }
}
