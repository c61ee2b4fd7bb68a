package io.paceline.catalog.registry.probe;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * Finds out whether a TCP port can be reached, by opening a connection and resetting it, as
 * HAProxy's health check does. The kernels complete that handshake. So a busy server, or a client
 * that is still loading classes, is not mistaken for a silent host.
 */
public final class PortProbe {
  /** How the host answered. */
  public enum Answer {
    /** The port is open. */
    ACCEPTED,
    /** The port is closed, or there is no route to the address. */
    REFUSED,
    /** The host is silent. */
    NONE
  }

  private PortProbe() {}

  /** Probes without a proxy. It blocks for at most the timeout, which is at least 1 ms. */
  public static Answer probe(InetSocketAddress address, Duration timeout) {
    int millis = (int) Math.max(1, Math.min(timeout.toMillis(), Integer.MAX_VALUE));
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.setSoLinger(true, 0); // leaves no port in TIME_WAIT
      socket.connect(address, millis);
      return Answer.ACCEPTED;
    } catch (SocketTimeoutException e) {
      return Answer.NONE;
    } catch (IOException e) {
      return Answer.REFUSED;
    }
  }
}
