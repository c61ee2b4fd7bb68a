package io.paceline.testing.fakes;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.OS;

/**
 * Simulates an unreachable host with a loopback port that neither accepts nor refuses connections.
 * It works by filling a listener's accept queue, so that the kernel drops further SYNs. Requires
 * Linux.
 */
public final class SilentHost implements AutoCloseable {
  private final ServerSocket listener;
  private final List<SocketChannel> queued = new ArrayList<>();

  /**
   * Listens on a free port and fills its accept queue. Linux queues two connections, after which
   * connection attempts hang.
   */
  public SilentHost() throws IOException {
    assumeTrue(
        OS.LINUX.isCurrentOs(), "other systems may refuse a connection if the queue is full");
    listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    queued.add(SocketChannel.open(listener.getLocalSocketAddress()));
    for (int i = 0; i < 3; i++) {
      SocketChannel channel = SocketChannel.open();
      queued.add(channel);
      channel.configureBlocking(false);
      channel.connect(listener.getLocalSocketAddress());
    }
  }

  /** Returns the unresponsive port. */
  public int port() {
    return listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (SocketChannel socket : queued) {
      socket.close();
    }
  }
}
