package io.paceline.gossip.transport;

import io.paceline.common.collect.Multiset;
import io.paceline.common.memory.FairBudget;
import io.paceline.common.memory.HeapAccount;
import io.paceline.common.memory.HeapShare;
import io.paceline.gossip.message.PeerAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Limits concurrent incoming streams and the memory that streams use. Confined to the stream loop;
 * the two totals may be read by any thread.
 *
 * <p>Members and this host itself are exempt from the limit per address, because many members may
 * share an address and have already joined. The last slots are reserved for them, so that
 * non-members with many addresses cannot block push/pulls.
 */
final class StreamLimits {
  /** The limit on concurrent incoming streams. memberlist drops the 128th push/pull as well. */
  static final int STREAMS_MAX = 128;

  /** The limit on concurrent streams from a single non-member address. */
  static final int STREAMS_PER_NON_MEMBER_MAX = 8;

  /** The slots reserved for members and this host. */
  static final int STREAMS_RESERVED = 32;

  /** The memory limit of all streams. Half of it is enough to decompress the largest message. */
  static final long BYTES_MAX = HeapShare.GOSSIP_STREAMS.bytesUpTo(128L << 20);

  private final Predicate<InetAddress> known;

  private final FairBudget<String> memory; // by host
  private volatile Multiset<ByteBuffer> streams = Multiset.empty();

  /**
   * @param known whether an address is this host's own or a member's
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
        streams.count(key) < STREAMS_PER_NON_MEMBER_MAX
            && streams.size() < STREAMS_MAX - STREAMS_RESERVED;
    if (streams.size() >= STREAMS_MAX || !(withinNonMemberLimit || known.test(address))) {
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

  /** Returns the bytes of memory in use. */
  long bytes() {
    return memory.total();
  }

  void returnBytes(PeerAddress peer, long count) {
    memory.release(peer.host(), count);
  }

  /** Returns the number of open streams that peers have opened. */
  int streams() {
    return streams.size();
  }
}
