package io.paceline.testing;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delays UDP datagrams and forwards them to the same port on another loopback address. TCP is not
 * forwarded.
 */
public final class DelayingUdpProxy implements AutoCloseable {
  /** The proxy's listen address. The member behind the proxy advertises this address. */
  public static final String BEGIN = "127.0.0.3";

  /** The proxy's target address. The member behind the proxy binds to this address. */
  public static final String END = "127.0.0.2";

  private final Duration delay;
  private final DatagramSocket socket;
  private final ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
  private final Thread reader = new Thread(this::read, "slow-road");

  public DelayingUdpProxy(Duration delay) throws SocketException {
    this.delay = delay;
    this.socket = new DatagramSocket(new InetSocketAddress(BEGIN, 0));
    reader.start();
  }

  public int port() {
    return socket.getLocalPort();
  }

  private void read() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
        socket.receive(packet);
        packet.setSocketAddress(new InetSocketAddress(END, port()));
        later.schedule(() -> send(packet), delay.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (IOException closed) {
      later.shutdownNow();
    }
  }

  private void send(DatagramPacket packet) {
    try {
      socket.send(packet);
    } catch (IOException lost) {
      // Treat a failed send as ordinary UDP packet loss.
    }
  }

  /** Closes the proxy. Its threads then exit on their own. */
  @Override
  public void close() {
    socket.close();
  }
}
