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
 * A loopback port that neither accepts nor refuses a connection, like the address of a lost host.
 * It is a listener whose queue is full, so the kernel drops further SYNs. Needs Linux.
 */
public final class SilentHost implements AutoCloseable {
  private final ServerSocket listener;
  private final List<SocketChannel> queued = new ArrayList<>();

  /**
   * Opens a free port. Linux queues two connections on the port, and further connection attempts
   * keep retrying.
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
