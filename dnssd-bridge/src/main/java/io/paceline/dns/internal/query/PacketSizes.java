package io.paceline.dns.internal.query;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Determines the largest datagram that can reach a client without IP fragmentation, using the
 * kernel's path MTU. Available on Linux only. Owned by one event loop.
 */
final class PacketSizes {
  /** The largest IPv6 payload on Linux loopback. IPv4 allows 20 more bytes. */
  private static final int PAYLOAD_MAX = 65_488;

  private static final int CLIENTS_MAX = 1_024;

  /** The maximum delay before a route change takes effect. */
  private static final long CACHE_SECONDS = 30;

  private static final int IPV4_HEADERS_BYTES = 28;
  private static final int IPV6_HEADERS_BYTES = 48;

  // Socket option levels and names from <netinet/in.h>.
  private static final int IPPROTO_IP = 0;
  private static final int IP_MTU = 14;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_MTU = 24;

  /** A placeholder port. Connecting a UDP socket looks up the route but sends nothing. */
  private static final int DISCARD_PORT = 9;

  private final Map<InetAddress, Integer> known = new HashMap<>();
  private long knownSinceSeconds;

  /**
   * Returns the maximum response size for a client.
   *
   * @param accepted the largest size that the client accepts
   * @param otherwise the fallback limit, used if one packet cannot carry that much or the path MTU
   *     is unknown
   */
  int payloadMax(InetAddress client, int accepted, int otherwise, long nowSeconds) {
    if (nowSeconds - knownSinceSeconds >= CACHE_SECONDS || known.size() >= CLIENTS_MAX) {
      known.clear();
      knownSinceSeconds = nowSeconds;
    }
    int wanted = Math.min(accepted, PAYLOAD_MAX);
    return wanted <= known.computeIfAbsent(client, PacketSizes::find) ? wanted : otherwise;
  }

  /** Returns the largest payload that needs no fragmentation, or 0 if it is unknown. */
  private static int find(InetAddress client) {
    if (!Epoll.isAvailable()) {
      return 0;
    }
    Socket socket;
    try {
      socket = Socket.newSocketDgram();
    } catch (ChannelException e) {
      return 0; // out of file descriptors
    }
    try {
      socket.connect(new InetSocketAddress(client, DISCARD_PORT));
      return client instanceof Inet4Address
          ? socket.getIntOpt(IPPROTO_IP, IP_MTU) - IPV4_HEADERS_BYTES
          : socket.getIntOpt(IPPROTO_IPV6, IPV6_MTU) - IPV6_HEADERS_BYTES;
    } catch (IOException e) {
      return 0; // there is no route, so the size does not matter
    } catch (ChannelException e) {
      return 0; // not supported by emulators such as QEMU
    } finally {
      close(socket);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new AssertionError("a datagram socket has nothing left to write", e);
    }
  }
}
