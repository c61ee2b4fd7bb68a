package io.paceline.gossip;

import io.paceline.gossip.engine.LayeredEngine;
import io.paceline.gossip.wire.WireLimits;
import io.paceline.service.Bytes;
import io.paceline.service.HostAndPort;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the rules of a {@link GossipConfig} that its component types cannot enforce. */
final class ConfigRules {
  private ConfigRules() {}

  static void check(
      String name,
      InetSocketAddress bind,
      Optional<InetSocketAddress> advertise,
      List<String> seeds,
      GossipConfig.Security security,
      JoinPolicy joinPolicy,
      String label) {
    requireName(name);
    requireResolved("bind address", bind);
    advertise.ifPresent(ConfigRules::requireAdvertisable);
    requireNoZone(advertise.orElse(bind).getAddress());
    advertise.ifPresent(a -> requireAllowed("advertised address", a.getAddress(), joinPolicy));
    seeds.forEach(seed -> HostAndPort.parse(seed, GossipConfig.DEFAULT_PORT));
    requireEncryption(bind, security);
    int labelBytes = Bytes.utf8(label).size();
    if (labelBytes > WireLimits.LABEL_BYTES) {
      throw new IllegalArgumentException(
          "label must have at most " + WireLimits.LABEL_BYTES + " bytes, has " + labelBytes);
    }
  }

  private static void requireName(String name) {
    int bytes = Bytes.utf8(name).size();
    if (bytes == 0 || bytes > WireLimits.NAME_BYTES) {
      throw new IllegalArgumentException(
          "node name must have 1 to " + WireLimits.NAME_BYTES + " bytes, has " + bytes);
    }
    if (name.codePoints().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("node name must not contain control characters");
    }
  }

  private static void requireResolved(String what, InetSocketAddress address) {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          what + " (" + address.getHostString() + ") cannot be resolved");
    }
  }

  private static void requireAdvertisable(InetSocketAddress address) {
    requireResolved("advertised address", address);
    if (address.getAddress().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "advertised address ("
              + address.getAddress().getHostAddress()
              + ") must be one that peers can reach, not a wildcard");
    }
  }

  /** Messages cannot carry a zone, and zones are local to each host (RFC 4007). */
  private static void requireNoZone(InetAddress advertised) {
    if (advertised instanceof Inet6Address && advertised.isLinkLocalAddress()) {
      throw new IllegalArgumentException(
          "link-local address "
              + advertised.getHostAddress()
              + " cannot be used by peers: bind to or advertise another address");
    }
  }

  /** Peers with the same allow-list would reject a node outside it. */
  static void requireAllowed(String what, InetAddress address, JoinPolicy joinPolicy) {
    if (!joinPolicy.allows(address)) {
      throw new IllegalArgumentException(
          what
              + " ("
              + address.getHostAddress()
              + ") must be in the node's own allow-list "
              + joinPolicy.allow());
    }
  }

  static void requireTags(Map<String, String> tags) {
    int bytes = LayeredEngine.meta(tags).size();
    if (bytes > WireLimits.META_BYTES) {
      throw new IllegalArgumentException(
          "tags must have at most "
              + WireLimits.META_BYTES
              + " bytes encoded, have "
              + bytes
              + " including those added by the catalog");
    }
  }

  private static void requireEncryption(InetSocketAddress bind, GossipConfig.Security security) {
    boolean hasKeys = !security.keys().isEmpty();
    boolean open = security.isOpen(hasKeys) && !security.allowUnencrypted();
    if (open && !bind.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          "gossip on "
              + bind.getAddress().getHostAddress()
              + (hasKeys ? " that is not verified in both directions" : " without a key")
              + " can be read or joined by any host that reaches it:"
              + (hasKeys
                  ? " verify both, or set allowUnencrypted"
                  : " set a key, or set allowUnencrypted"));
    }
  }

  /**
   * A node bound to loopback cannot reach a seed on another host. Seed names are resolved here only
   * for such a node. An unresolvable name is accepted, because it may resolve later.
   */
  static void requireReachableSeeds(GossipConfig config) {
    InetAddress bound = config.bind().getAddress();
    if (!bound.isLoopbackAddress() || config.advertise().isPresent()) {
      return;
    }
    for (String seed : config.seeds()) {
      if (isOnAnotherHost(HostAndPort.parse(seed, GossipConfig.DEFAULT_PORT).host())) {
        throw new IllegalArgumentException(
            "seed "
                + seed
                + " is on another host, but the node is bound to "
                + bound.getHostAddress()
                + ", which reaches this host only: add .bind(\"0.0.0.0\", 7946).key(clusterKey)"
                + " in Java, or --bind 0.0.0.0 --key-file FILE for an agent");
      }
    }
  }

  private static boolean isOnAnotherHost(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false; // not resolvable yet
    }
  }
}
