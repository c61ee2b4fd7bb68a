package io.paceline.wan;

import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import io.paceline.common.validation.DisplayText;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.engine.LanPool;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Validates the WAN settings against the gossip node's settings. */
public final class WanRules {
  private static final int LONGEST_PORT = 65_535;

  private WanRules() {}

  /**
   * Checks that a node can use these WAN settings. Call this method before the node is bound.
   *
   * @throws IllegalArgumentException if a link would leave this host without TLS, if members could
   *     not reach the WAN port, or if the settings do not fit in the member's tags
   */
  public static void check(WanConfig wan, GossipConfig node) {
    requireRoomForTags(wan, node);
    if (wan.isCandidate()) {
      checkCandidate(wan, node);
    }
  }

  private static void requireRoomForTags(WanConfig wan, GossipConfig node) {
    try {
      GossipConfig.Builder announced = node.toBuilder();
      LanPool.tags(wan, LONGEST_PORT).forEach(announced::tag);
      announced.build();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage()
              + " and the WAN datacenters, join addresses and exports; export by prefix or tag",
          e);
    }
  }

  private static void checkCandidate(WanConfig wan, GossipConfig node) {
    InetAddress ip = wan.bind().orElse(node.bind()).getAddress();
    if (!ip.isLoopbackAddress() && wan.caFile().isEmpty()) {
      throw new IllegalArgumentException(
          "the WAN port on " + DisplayText.of(ip) + " needs a CA, a certificate and a key");
    }
    wan.bind().ifPresent(address -> requireReachableInPool(address, node));
    for (String join : wan.join()) {
      InetAddress literal =
          NetUtil.createInetAddressFromIpAddressString(
              HostAndPort.parse(join, WanConfig.DEFAULT_PORT).host());
      if (literal != null && !literal.isLoopbackAddress() && wan.caFile().isEmpty()) {
        throw new IllegalArgumentException(
            "a link to " + join + " needs a CA, a certificate and a key");
      }
    }
  }

  /**
   * Rejects a WAN address that members cannot reach. Members dial a gateway at its gossip address.
   */
  private static void requireReachableInPool(InetSocketAddress wan, GossipConfig node) {
    InetAddress ip = wan.getAddress();
    InetAddress gossip =
        (node.bind().getAddress().isAnyLocalAddress()
                ? node.advertise().orElse(node.bind())
                : node.bind())
            .getAddress();
    if (!ip.equals(gossip) && !ip.isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          ("WAN bind address (%s) must be the gossip address (%s) or a wildcard, because members"
                  + " connect to it there; other datacenters dial the advertised WAN address")
              .formatted(DisplayText.of(ip), DisplayText.of(gossip)));
    }
    if (wan.getPort() != 0 && wan.getPort() == node.bind().getPort()) {
      throw new IllegalArgumentException(
          "WAN port (" + wan.getPort() + ") must differ from the gossip port");
    }
  }
}
