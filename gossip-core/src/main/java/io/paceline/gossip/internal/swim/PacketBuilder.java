package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects messages into a single datagram, up to a size limit. */
public final class PacketBuilder {
  /** The size of a compound message header, which consists of the type byte and the part count. */
  private static final int COMPOUND_BYTES = 2;

  /** The size of each part's length prefix in a compound message. */
  private static final int PART_BYTES = 2;

  /** The overhead of a compound message with a single part. */
  static final int OVERHEAD_BYTES = COMPOUND_BYTES + PART_BYTES;

  private final @Nullable SwimMember member;
  private final PeerAddress to;
  private final MessageSizer sizer;
  private final List<Message> parts = new ArrayList<>();
  private int remaining;
  private @Nullable Message unsized;

  /**
   * Creates an empty packet.
   *
   * @param member the receiver, or null if it is not a known member
   */
  public PacketBuilder(@Nullable SwimMember member, PeerAddress to, MessageSizer sizer) {
    this.member = member;
    this.to = to;
    this.sizer = sizer;
    this.remaining = sizer.maxPacketBytes() - COMPOUND_BYTES;
  }

  /** Returns the recipient, or null if it is not a known member. */
  public @Nullable SwimMember member() {
    return member;
  }

  /**
   * Adds the first message without checking that it fits. Its size is computed lazily, because
   * there are usually no broadcasts to add after it.
   */
  void begin(Message message) {
    parts.add(message);
    unsized = message;
  }

  /** Returns the size of the largest message that still fits. */
  public int remaining() {
    if (unsized != null) {
      remaining -= sizer.bytes(unsized) + PART_BYTES;
      unsized = null;
    }
    return Math.max(0, remaining - PART_BYTES);
  }

  /** Adds a message if it fits. */
  public boolean offer(Message message) {
    int bytes = sizer.bytes(message);
    if (bytes > remaining()) {
      return false;
    }
    add(message, bytes);
    return true;
  }

  /** Adds a message that is already known to fit. */
  void add(Message message, int bytes) {
    parts.add(message);
    remaining -= bytes + PART_BYTES;
  }

  PeerAddress to() {
    return to;
  }

  public List<Message> parts() {
    return parts;
  }
}
