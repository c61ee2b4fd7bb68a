package io.paceline.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;

/**
 * Checks whether a node's kubelet is running. The API server reports pods as ready for almost a
 * minute after their node dies, so pod readiness is only trusted while the kubelet is running.
 */
record Kubelet(int port) {
  static final Kubelet DEFAULT = new Kubelet(10250);

  /** The connect timeout, which is long enough for one TCP retransmission. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

  /** Returns whether the kubelet at the given IP address accepts a connection. This call blocks. */
  boolean runsAt(String address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.setSoLinger(true, 0); // avoids TIME_WAIT after close
      socket.connect(new InetSocketAddress(address, port), (int) CONNECT_TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
