package io.paceline.gossip.internal.transport;

import io.paceline.common.internal.collect.Multiset;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapAccount;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.gossip.internal.message.PeerAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Limits the number of concurrent incoming streams and the memory used by all streams. Thread-safe,
 * except that only the stream loop may acquire and release slots.
 *
 * <p>Members and the local host are exempt from the per-address limit, because they have already
 * joined and many of them may share an address. Some slots are also reserved for them, so that
 * non-members with many addresses cannot block push/pulls.
 */
final class StreamLimits {
  /**
   * The maximum number of concurrent incoming streams, modeled on memberlist's limit of 128
   * push/pulls.
   */
  static final int MAX_STREAMS = 128;

  /** The limit on concurrent streams from a single non-member address. */
  static final int MAX_STREAMS_PER_NON_MEMBER = 8;

  /** The number of slots reserved for members and the local host. */
  static final int STREAMS_RESERVED = 32;

  /**
   * The combined memory limit for all streams. Half of the maximum is enough to decompress the
   * largest message. The minimum lets replication messages fit in a small heap, or a lagging member
   * could not catch up.
   */
  static final long MAX_BYTES = Math.max(6 << 20, HeapShare.GOSSIP_STREAMS.bytesUpTo(128L << 20));

  private final Predicate<InetAddress> known;

  private final FairBudget<String> memory; // keyed by peer host
  private volatile Multiset<ByteBuffer> streams = Multiset.empty();

  /**
   * Creates the limiter.
   *
   * @param known tests whether an address belongs to a member or to the local host
   * @param heap the memory budget for all stream messages that are being received, handled or sent
   */
  StreamLimits(Predicate<InetAddress> known, HeapAccount heap) {
    this.known = known;
    this.memory = new FairBudget<>(heap);
  }

  /** Acquires a slot for an incoming stream. Returns false if no slot is available. */
  boolean open(InetAddress address) {
    ByteBuffer key = ByteBuffer.wrap(address.getAddress());
    boolean withinNonMemberLimit =
        streams.count(key) < MAX_STREAMS_PER_NON_MEMBER
            && streams.size() < MAX_STREAMS - STREAMS_RESERVED;
    if (streams.size() >= MAX_STREAMS || !(withinNonMemberLimit || known.test(address))) {
      return false;
    }
    streams = streams.plus(key, 1);
    return true;
  }

  /** Releases a slot acquired by {@link #open}. */
  void close(InetAddress address) {
    streams = streams.plus(ByteBuffer.wrap(address.getAddress()), -1);
  }

  /** Reserves memory. Returns false and reserves nothing if not enough is available. */
  boolean takeBytes(PeerAddress peer, long count) {
    return memory.take(peer.host(), count);
  }

  long bytesLeft(PeerAddress peer) {
    return memory.room(peer.host());
  }

  /** Returns the amount of memory in use, in bytes. */
  long bytes() {
    return memory.total();
  }

  void returnBytes(PeerAddress peer, long count) {
    memory.release(peer.host(), count);
  }

  /** Returns the number of open incoming streams. */
  int streams() {
    return streams.size();
  }
}
