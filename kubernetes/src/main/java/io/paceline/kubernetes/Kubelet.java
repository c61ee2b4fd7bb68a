package io.paceline.kubernetes;

import io.paceline.catalog.registry.probe.PortProbe;
import java.net.InetSocketAddress;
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
    InetSocketAddress kubelet = new InetSocketAddress(address, port);
    return PortProbe.probe(kubelet, CONNECT_TIMEOUT) == PortProbe.Answer.ACCEPTED;
  }
}
