package io.paceline.dns;

import io.paceline.collect.Multiset;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** Counts the open TCP connections of a server, in all and by client address. Thread-safe. */
final class ConnectionLimits {
  private final int max;
  private final int perAddressMax;
  private Multiset<ByteBuffer> open = Multiset.empty();

  ConnectionLimits(int max, int perAddressMax) {
    this.max = max;
    this.perAddressMax = perAddressMax;
  }

  /** Acquires a connection slot; false if a limit is reached. */
  synchronized boolean acquire(InetAddress client) {
    ByteBuffer key = ByteBuffer.wrap(client.getAddress());
    if (open.size() >= max || open.count(key) >= perAddressMax) {
      return false;
    }
    open = open.plus(key, 1);
    return true;
  }

  /** Releases a connection slot. */
  synchronized void release(InetAddress client) {
    open = open.plus(ByteBuffer.wrap(client.getAddress()), -1);
  }
}
