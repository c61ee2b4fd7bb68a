package io.paceline.consul.internal.transport;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fails the connections from an address that this host has lost. TCP keepalive finds only the quiet
 * ones. A request that is written after the loss is retransmitted for a quarter of an hour, and a
 * blocking query would pass for current all that time.
 *
 * <p>The sign of a loss is a new connection to the same server from another address. One follows
 * within seconds, because the next probe times out. Confined to the transport's event loop.
 */
final class StrandedConnections {
  private record Ends(InetAddress local, InetAddress remote) {}

  private final Map<Channel, Ends> open = new HashMap<>();

  void onConnected(Channel channel) {
    if (!(channel.localAddress() instanceof InetSocketAddress local
        && channel.remoteAddress() instanceof InetSocketAddress remote)) {
      return; // it has already closed
    }
    Ends added = new Ends(local.getAddress(), remote.getAddress());
    open.put(channel, added);
    channel.closeFuture().addListener(_ -> open.remove(channel));
    List<Ends> others =
        open.values().stream()
            .filter(ends -> ends.remote.equals(added.remote) && !ends.equals(added))
            .distinct()
            .toList();
    // With several routes to a server, both addresses may be valid.
    others.stream().filter(ends -> isLost(ends.local)).forEach(this::fail);
  }

  private void fail(Ends lost) {
    IOException cause =
        new IOException("this host has lost its address " + lost.local.getHostAddress());
    List<Channel> stranded =
        open.keySet().stream().filter(channel -> lost.equals(open.get(channel))).toList();
    stranded.forEach(channel -> channel.pipeline().fireExceptionCaught(cause));
  }

  private static boolean isLost(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) == null;
    } catch (SocketException _) {
      return false; // the next connection asks again
    }
  }
}
