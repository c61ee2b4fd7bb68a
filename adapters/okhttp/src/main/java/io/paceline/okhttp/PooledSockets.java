package io.paceline.okhttp;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import okhttp3.Connection;
import okhttp3.Protocol;

/**
 * Finds out before a request is written that a pooled connection was closed, as all connections to
 * a killed instance are. Afterwards the request would count as sent, and could not be retried.
 * OkHttp checks only after 10 idle seconds, because its check blocks for a millisecond; a socket
 * with a channel can be checked without blocking. Safe for use by many threads.
 */
final class PooledSockets {
  private final Set<Connection> used =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** The connection was closed while it was in the pool; nothing has been written to it. */
  static final class ClosedByPeerException extends IOException {
    private static final long serialVersionUID = 1;

    ClosedByPeerException() {
      super("the instance has closed the pooled connection");
    }
  }

  /** HTTP/2 needs no check, because a thread of OkHttp reads from the connection all the time. */
  void requireOpen(Connection connection) throws IOException {
    SocketChannel channel = connection.socket().getChannel();
    boolean isPooled = connection.protocol() == Protocol.HTTP_1_1 && !used.add(connection);
    if (isPooled && channel != null && !isIdle(channel)) {
      channel.close();
      throw new ClosedByPeerException();
    }
  }

  /** Data on an idle connection announces its end: TLS's close_notify, or HTTP's 408. */
  private static boolean isIdle(SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      boolean isIdle = channel.read(ByteBuffer.allocate(1)) == 0;
      channel.configureBlocking(true);
      return isIdle;
    } catch (IOException reset) {
      return false;
    }
  }
}
