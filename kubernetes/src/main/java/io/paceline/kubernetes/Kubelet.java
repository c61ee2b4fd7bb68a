package io.paceline.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;

/**
 * Tests whether the kubelet of a node runs. The API server calls a node's pods ready for almost a
 * minute after the node has died, so its word counts only while that kubelet runs.
 */
record Kubelet(int port) {
  static final Kubelet DEFAULT = new Kubelet(10250);

  /** Long enough for TCP to repeat a lost packet once. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

  /** Returns whether the kubelet at this IP address accepts a connection. It blocks. */
  boolean runsAt(String address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.setSoLinger(true, 0); // leaves no port in TIME_WAIT
      socket.connect(new InetSocketAddress(address, port), (int) CONNECT_TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
