package io.paceline.kubernetes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A fault-injecting TCP proxy between an agent and the API server. */
final class ApiServerPath implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ServerSocket listener = new ServerSocket(0, 50, LOOPBACK);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final AtomicInteger epoch = new AtomicInteger();
  private volatile CompletableFuture<Boolean> admits = CompletableFuture.completedFuture(true);

  ApiServerPath(int target) throws IOException {
    threads.submit(
        () -> {
          while (true) {
            Socket client = listener.accept();
            sockets.add(client);
            threads.submit(() -> connect(client, target));
          }
        });
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Closes all connections and rejects new ones until {@link #repair} is called. */
  void cut() throws IOException {
    admits.complete(false);
    admits = CompletableFuture.completedFuture(false);
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /**
   * Permanently blackholes existing connections without closing them. New connections hang until
   * the proxy is repaired.
   */
  void silence() {
    admits = new CompletableFuture<>();
    epoch.incrementAndGet();
  }

  void repair() {
    admits.complete(true);
    admits = CompletableFuture.completedFuture(true);
  }

  private boolean connect(Socket client, int target) throws IOException {
    if (!admits.join()) {
      client.close();
      return false;
    }
    int born = epoch.get();
    Socket server = new Socket(LOOPBACK, target);
    sockets.add(server);
    threads.submit(() -> copy(server, client, born));
    return copy(client, server, born);
  }

  private boolean copy(Socket from, Socket to, int born) throws IOException {
    byte[] buffer = new byte[16_384];
    for (int n; (n = from.getInputStream().read(buffer)) >= 0 && epoch.get() == born; ) {
      to.getOutputStream().write(buffer, 0, n);
    }
    if (epoch.get() == born) {
      to.close();
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    cut();
    threads.shutdownNow();
  }
}
