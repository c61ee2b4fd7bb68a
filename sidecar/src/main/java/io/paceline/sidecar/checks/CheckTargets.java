package io.paceline.sidecar.checks;

import io.paceline.gossip.Cidr;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Where checks that come by the HTTP API may connect to. A client that may register a service could
 * otherwise scan the networks of this agent, and read the result from the status.
 *
 * @param blocks of addresses; none stand for those of this host, which an application has itself
 *     checked at, not only at loopback
 */
public record CheckTargets(List<Cidr> blocks) {
  public static final CheckTargets THIS_HOST = new CheckTargets(List.of());

  public CheckTargets {
    blocks = List.copyOf(blocks);
  }

  public boolean admits(InetAddress address) {
    return blocks.isEmpty()
        ? isOfThisHost(address)
        : blocks.stream().anyMatch(block -> block.contains(address));
  }

  /** Looked up each time: a host's addresses change while it runs. */
  private static boolean isOfThisHost(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false; // not known to be, then
    }
  }

  @Override
  public String toString() {
    return blocks.isEmpty()
        ? "addresses of this host"
        : blocks.stream().map(Cidr::toString).collect(Collectors.joining(", "));
  }
}
