package io.paceline.dns.internal.server;

import io.netty.channel.unix.Buffer;
import io.paceline.dns.internal.wire.WireBuffer;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Native memory for a batch of queries and their responses, laid out for {@link LinuxCalls} so that
 * no objects are allocated per datagram. Owned by one event loop and shared by its sockets.
 *
 * <pre>
 * struct mmsghdr    0 name      8 its length   16 iovec   24 iovecs   32 control   40 its length
 *                  48 flags    56 length of the datagram                              (64 bytes)
 * struct iovec      0 address   8 length                                              (16 bytes)
 * struct sockaddr   0 family    2 port          4 IPv4 address; or 8 IPv6 address, 24 scope
 * </pre>
 */
final class DatagramBatch {
  private static final int COUNT = UdpHandler.BATCH;

  private static final int HEADER_BYTES = 64;
  private static final int NAME_LENGTH = 8;
  private static final int IOVEC = 16;
  private static final int IOVEC_COUNT = 24;
  private static final int DATAGRAM_LENGTH = 56;
  private static final int IOVEC_BYTES = 16;
  private static final int IOVEC_LENGTH = 8;
  private static final int NAME_BYTES = 32;
  private static final int PORT = 2;
  private static final int IPV4 = 4;
  private static final int IPV6 = 8;
  private static final int SCOPE = 24;
  private static final int FAMILY_IPV4 = 2;
  private static final int NO_SCOPE = -1;

  // The offset of each region in the buffer.
  private static final int QUERIES = 0;
  private static final int RESPONSES = QUERIES + COUNT * HEADER_BYTES;
  private static final int IOVECS = RESPONSES + COUNT * HEADER_BYTES;
  private static final int NAMES = IOVECS + 2 * COUNT * IOVEC_BYTES;
  private static final int DATA = NAMES + COUNT * NAME_BYTES;

  private static final int QUERY_BYTES_MAX = UdpHandler.QUERY_BYTES_MAX;

  private final int responseBytesMax;
  private final Runnable onRejected;
  private final ByteBuffer memory;
  private final long address;

  private int queries;
  private int responses;

  /** The last sender and its numeric address, cached because one client sends many queries. */
  private InetAddress sender = new InetSocketAddress(0).getAddress();

  private long senderHigh;
  private long senderLow;

  /**
   * The last sender's scope ID. IPv4 senders use {@link #NO_SCOPE} so that they never compare equal
   * to an IPv6 sender.
   */
  private int senderScope;

  DatagramBatch(int responseBytesMax, Runnable onRejected) {
    this.onRejected = onRejected;
    this.responseBytesMax = responseBytesMax;
    int bytes = DATA + COUNT * (QUERY_BYTES_MAX + responseBytesMax);
    memory = ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
    address = Buffer.memoryAddress(memory);
    for (int i = 0; i < COUNT; i++) {
      point(QUERIES, i, IOVECS + i * IOVEC_BYTES, queryAt(i), QUERY_BYTES_MAX);
      point(RESPONSES, i, IOVECS + (COUNT + i) * IOVEC_BYTES, responseAt(i), 0);
    }
    queries = COUNT;
  }

  private void point(int headers, int i, int iovec, int data, int length) {
    int header = headers + i * HEADER_BYTES;
    memory.putLong(header, address + nameAt(i));
    memory.putLong(header + IOVEC, address + iovec);
    memory.putLong(header + IOVEC_COUNT, 1);
    memory.putLong(iovec, address + data);
    memory.putLong(iovec + IOVEC_LENGTH, length);
  }

  /** Returns the backing buffer. {@link #queryAt} returns offsets into it. */
  ByteBuffer memory() {
    return memory;
  }

  int queryAt(int i) {
    return DATA + i * QUERY_BYTES_MAX;
  }

  int queryBytes(int i) {
    return memory.getInt(QUERIES + i * HEADER_BYTES + DATAGRAM_LENGTH);
  }

  private static int nameAt(int i) {
    return NAMES + i * NAME_BYTES;
  }

  private int responseAt(int i) {
    return DATA + COUNT * QUERY_BYTES_MAX + i * responseBytesMax;
  }

  /** Replaces the current batch with any pending queries and returns how many were received. */
  int receive(int fd) {
    // Reset the address lengths that the kernel overwrote in the previous call.
    for (int i = 0; i < queries; i++) {
      memory.putInt(QUERIES + i * HEADER_BYTES + NAME_LENGTH, NAME_BYTES);
    }
    queries = Math.max(0, LinuxCalls.receive(fd, address + QUERIES, COUNT));
    responses = 0;
    return queries;
  }

  int senderPort(int i) {
    return Short.toUnsignedInt(Short.reverseBytes(memory.getShort(nameAt(i) + PORT)));
  }

  InetAddress sender(int i) {
    int name = nameAt(i);
    boolean four = memory.getShort(name) == FAMILY_IPV4;
    long high = four ? 0 : memory.getLong(name + IPV6);
    long low = four ? memory.getInt(name + IPV4) : memory.getLong(name + IPV6 + 8);
    int scope = four ? NO_SCOPE : memory.getInt(name + SCOPE);
    if (high != senderHigh || low != senderLow || scope != senderScope) {
      sender = four ? address(name + IPV4, 4, 0) : address(name + IPV6, 16, scope);
      senderHigh = high;
      senderLow = low;
      senderScope = scope;
    }
    return sender;
  }

  private InetAddress address(int at, int length, int scope) {
    byte[] bytes = new byte[length];
    memory.get(at, bytes);
    try {
      return scope == 0
          ? InetAddress.getByAddress(bytes)
          : Inet6Address.getByAddress(null, bytes, scope);
    } catch (UnknownHostException e) {
      throw new AssertionError("4 and 16 bytes are an address", e);
    }
  }

  /** Returns whether a response is small enough to be batched. Nearly all are. */
  boolean hasRoomFor(WireBuffer response) {
    return response.size() <= responseBytesMax;
  }

  /** Queues a response to the query at index {@code i}. */
  void respond(int i, WireBuffer response) {
    int header = RESPONSES + responses * HEADER_BYTES;
    memory.putLong(header, address + nameAt(i));
    memory.putInt(header + NAME_LENGTH, memory.getInt(QUERIES + i * HEADER_BYTES + NAME_LENGTH));
    memory.putLong(IOVECS + (COUNT + responses) * IOVEC_BYTES + IOVEC_LENGTH, response.size());
    memory.put(responseAt(responses), response.array(), 0, response.size());
    responses++;
  }

  /** Sends the queued responses. Any that the kernel rejects are dropped, as UDP permits. */
  void send(int fd) {
    for (int sent = 0; sent < responses; ) {
      int next = RESPONSES + sent * HEADER_BYTES;
      int accepted = LinuxCalls.send(fd, address + next, responses - sent);
      if (accepted <= 0) {
        onRejected.run();
      }
      sent += Math.max(1, accepted);
    }
  }
}
