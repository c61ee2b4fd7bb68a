package io.paceline.examples;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A loopback TCP relay that adds latency and can simulate a partition. Thread-safe. */
final class SlowLink {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
  private final int targetPort;
  private final Duration delay;
  private final List<Socket> sockets = new ArrayList<>(); // guarded by this
  private boolean cut; // guarded by this

  /** Starts a relay that runs until the JVM exits. */
  SlowLink(int targetPort, Duration roundTrip) throws IOException {
    this.targetPort = targetPort;
    this.delay = roundTrip.dividedBy(2);
    new Thread(this::accept).start();
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Takes the link down or restores it. While it is down, every connection is closed. */
  synchronized void setCut(boolean value) {
    cut = value;
    if (cut) {
      sockets.forEach(SlowLink::close);
    }
  }

  private void accept() {
    while (true) {
      try {
        relay(listener.accept());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private synchronized void relay(Socket client) {
    if (cut) {
      close(client);
      return;
    }
    try {
      Socket server = new Socket(LOOPBACK, targetPort);
      sockets.removeIf(Socket::isClosed);
      sockets.addAll(List.of(client, server));
      new Thread(() -> copy(client, server)).start();
      new Thread(() -> copy(server, client)).start();
    } catch (IOException e) {
      close(client);
    }
  }

  private void copy(Socket from, Socket to) {
    ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
    try {
      to.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      byte[] buffer = new byte[8_192];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        byte[] data = Arrays.copyOf(buffer, count);
        later.schedule(() -> write(to, data), delay.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (IOException e) {
      close(from);
    }
    later.schedule(() -> close(to), delay.toNanos(), TimeUnit.NANOSECONDS);
    later.shutdown();
  }

  private static void write(Socket to, byte[] data) {
    try {
      to.getOutputStream().write(data);
    } catch (IOException e) {
      close(to);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
