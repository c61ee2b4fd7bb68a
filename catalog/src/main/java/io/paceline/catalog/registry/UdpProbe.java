package io.paceline.catalog.registry;

import io.paceline.catalog.HostAndPort;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;

/** Sends one zero byte. As in Consul, a response or silence passes; an ICMP error fails. */
record UdpProbe(HostAndPort target) implements Probe {
  /** An ICMP error takes one round trip; a longer wait would only occupy a thread. */
  private static final int WAIT_MILLIS_MAX = 1_000;

  @Override
  public CheckResult execute(ProbeRun run) throws IOException {
    InetAddress address = run.resolve(target.host()).get(0);
    try (DatagramSocket socket = run.opened(new DatagramSocket())) {
      socket.connect(new InetSocketAddress(address, target.port()));
      socket.setSoTimeout(Math.min(1 + run.timeoutMillis() / 2, WAIT_MILLIS_MAX));
      // a connected socket of the JDK drops an empty datagram
      socket.send(new DatagramPacket(new byte[1], 1));
      socket.receive(new DatagramPacket(new byte[1], 1));
      return CheckResult.passing("UDP " + target + ": responded");
    } catch (SocketTimeoutException e) {
      return CheckResult.passing("UDP " + target + ": not rejected");
    } catch (PortUnreachableException e) {
      return CheckResult.critical("UDP " + target + ": port unreachable");
    }
  }
}
