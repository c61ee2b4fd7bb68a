package io.paceline.testkit;

import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.gossip.internal.message.PeerAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Forwards TCP connections from one node to one peer. During a partition, it holds back new
 * connections, data and disconnects, which is how TCP behaves under total packet loss. Thread-safe.
 */
final class StreamRelay implements AutoCloseable {
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);
  private static final int BUFFER_BYTES = 8_192;

  /** Blocks while the two nodes are partitioned. */
  interface Gate {
    void awaitOpen() throws InterruptedException;
  }

  private final PeerAddress peer;
  private final Gate gate;
  private final ServerSocket server;
  private final OwnedThreads threads = new OwnedThreads("paceline-test-relay");
  private final ExecutorService executor = Executors.newCachedThreadPool(threads);
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  StreamRelay(PeerAddress peer, Gate gate) {
    this.peer = peer;
    this.gate = gate;
    try {
      server = new ServerSocket(0, 0, peer.ip());
    } catch (IOException e) {
      throw new UncheckedIOException("could not listen for streams to " + peer, e);
    }
    executor.execute(this::accept);
  }

  PeerAddress address() {
    return PeerAddress.of((InetSocketAddress) server.getLocalSocketAddress());
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        try {
          executor.execute(() -> relay(client));
        } catch (RejectedExecutionException _) {
          client.close();
        }
      }
    } catch (IOException _) {
      // The relay has been closed.
    }
  }

  /**
   * Relays one connection. If the peer refuses it, the client sees a close rather than a refusal,
   * which gossip handles the same way.
   */
  private void relay(Socket client) {
    Socket target = new Socket();
    Set<Socket> both = Set.of(client, target);
    // If close() missed these sockets, the executor rejects the task below, so they still get
    // closed.
    sockets.addAll(both);
    try (client;
        target) {
      gate.awaitOpen();
      client.setTcpNoDelay(true);
      target.setTcpNoDelay(true);
      target.connect(peer.toSocketAddress());
      executor.execute(() -> forward(target, client));
      forward(client, target);
    } catch (IOException | InterruptedException | RejectedExecutionException _) {
      // The peer or the relay has stopped.
    } finally {
      sockets.removeAll(both);
    }
  }

  /**
   * Copies data in one direction. Gossip never half-closes a stream, so EOF closes both directions.
   */
  private void forward(Socket from, Socket to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (to) {
      int count;
      do {
        count = read(from, buffer);
        gate.awaitOpen();
        to.getOutputStream().write(buffer, 0, Math.max(0, count));
      } while (count >= 0);
    } catch (IOException | InterruptedException _) {
      // The receiver or the relay has closed the connection.
    }
  }

  /**
   * Reads from a socket. A connection reset is treated as EOF, so that it is also delayed during a
   * partition.
   */
  private static int read(Socket from, byte[] buffer) {
    try {
      return from.getInputStream().read(buffer);
    } catch (IOException _) {
      return -1;
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
    closeQuietly(server);
    sockets.forEach(StreamRelay::closeQuietly);
    threads.join(SHUTDOWN_TIMEOUT);
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // Ignore the error. The file descriptor is released regardless.
    }
  }
}
