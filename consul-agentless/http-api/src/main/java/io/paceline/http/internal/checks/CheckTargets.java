package io.paceline.http.internal.checks;

import io.paceline.gossip.internal.host.Cidr;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An allowlist of target addresses for checks registered over HTTP. Without it, a client could use
 * check results to scan the agent's networks.
 */
public final class CheckTargets {
  /** Allows only this host's addresses. */
  public static final CheckTargets THIS_HOST = of(List.of());

  /** Allows any address. Used for in-process callers, which can already connect anywhere. */
  public static final CheckTargets ANYWHERE =
      of(List.of(Cidr.parse("0.0.0.0/0"), Cidr.parse("::/0")));

  private final List<Cidr> blocks;

  private CheckTargets(List<Cidr> blocks) {
    this.blocks = List.copyOf(blocks);
  }

  /**
   * Allows the given CIDR blocks plus all of this host's addresses. Loopback alone would not be
   * enough, because applications also register checks on their other addresses.
   */
  public static CheckTargets of(List<Cidr> blocks) {
    return new CheckTargets(blocks);
  }

  /** Returns whether a check may connect to this address. */
  public boolean admits(InetAddress address) {
    return blocks.stream().anyMatch(block -> block.contains(address)) || isOfThisHost(address);
  }

  /** Returns whether the address is local. Not cached, because host addresses can change. */
  private static boolean isOfThisHost(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return false; // assume the address is not local
    }
  }

  @Override
  public String toString() {
    return "addresses of this host"
        + blocks.stream().map(block -> ", " + block).collect(Collectors.joining());
  }
}
