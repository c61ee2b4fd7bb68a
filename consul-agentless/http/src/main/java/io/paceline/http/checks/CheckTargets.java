package io.paceline.http.checks;

import io.paceline.gossip.host.Cidr;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The addresses that checks registered over HTTP may connect to. Without this limit, a client could
 * use check results to scan the agent's networks.
 */
public final class CheckTargets {
  /** All addresses of this host. */
  public static final CheckTargets THIS_HOST = of(List.of());

  /** For an application that registers its own checks: it can connect to any address itself. */
  public static final CheckTargets ANYWHERE =
      of(List.of(Cidr.parse("0.0.0.0/0"), Cidr.parse("::/0")));

  private final List<Cidr> blocks;

  private CheckTargets(List<Cidr> blocks) {
    this.blocks = List.copyOf(blocks);
  }

  /**
   * The addresses in these blocks, and all addresses of this host, because applications also
   * register checks on their non-loopback addresses.
   */
  public static CheckTargets of(List<Cidr> blocks) {
    return new CheckTargets(blocks);
  }

  /** Whether a check may connect to this address. */
  public boolean admits(InetAddress address) {
    return blocks.stream().anyMatch(block -> block.contains(address)) || isOfThisHost(address);
  }

  /** Asks the operating system each time, because a host's addresses change while it runs. */
  private static boolean isOfThisHost(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false; // treated as not local
    }
  }

  @Override
  public String toString() {
    return "addresses of this host"
        + blocks.stream().map(block -> ", " + block).collect(Collectors.joining());
  }
}
