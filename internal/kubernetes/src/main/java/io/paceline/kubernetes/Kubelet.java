package io.paceline.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/**
 * Tests whether the kubelet of a node runs. The API server calls a node's pods ready for almost a
 * minute after the node has died, so its word counts only while that kubelet runs.
 */
final class Kubelet {
  static final int PORT = 10250;

  /** Long enough for TCP to repeat a lost packet once. */
  private static final int CONNECT_MILLIS = 1500;

  private Kubelet() {}

  /** Returns whether the kubelet at this IP address accepts a connection. It blocks. */
  static boolean runsAt(String address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(address, PORT), CONNECT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
