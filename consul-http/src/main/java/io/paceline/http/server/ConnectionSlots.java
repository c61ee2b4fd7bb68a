package io.paceline.http.server;

import io.paceline.collect.Multiset;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A server's connection slots. A source address may hold only as many slots as it leaves free: the
 * first gets half, the next half of the rest, so a new address still finds one. An IPv6 /64 counts
 * as one address. Used on the server's event loop only.
 */
final class ConnectionSlots {
  private static final int IPV6_NETWORK_BYTES = 8;

  private final int max;
  private Multiset<ByteBuffer> taken = Multiset.empty();

  ConnectionSlots(int max) {
    this.max = max;
  }

  /** Acquires a slot; false if none is available to this address. */
  boolean take(InetAddress source) {
    if (taken.count(key(source)) >= max - taken.size()) {
      return false;
    }
    taken = taken.plus(key(source), 1);
    return true;
  }

  /** Releases a slot. */
  void release(InetAddress source) {
    taken = taken.plus(key(source), -1);
  }

  private static ByteBuffer key(InetAddress source) {
    byte[] address = source.getAddress();
    int bytes = Math.min(address.length, IPV6_NETWORK_BYTES);
    return ByteBuffer.wrap(Arrays.copyOf(address, bytes));
  }
}
