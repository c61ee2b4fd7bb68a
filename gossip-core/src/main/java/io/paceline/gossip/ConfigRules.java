package io.paceline.gossip;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.collect.OrderedMap;
import io.paceline.gossip.engine.JoinPolicy;
import io.paceline.gossip.engine.LayeredEngine;
import io.paceline.gossip.internal.GossipSecurity;
import io.paceline.gossip.wan.Pool;
import io.paceline.gossip.wire.WireLimits;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;

/** Validates the rules of a {@link GossipConfig} that its component types cannot enforce. */
final class ConfigRules {
  private ConfigRules() {}

  /** The rules between settings. */
  static void check(NodeSettings settings) {
    requireNoZone(settings.advertise.orElse(settings.bind).getAddress());
    settings.advertise.ifPresent(
        a -> requireAllowed("advertised address", a.getAddress(), settings.joinPolicy));
    requireEncryption(settings.bind, settings.security());
    settings.announced(settings.tags, 65_535); // validates them together with the added tags
    if (settings.wan.isCandidate()) {
      checkCandidate(settings.wan, settings.bind.getAddress());
    }
    if (settings.consulLanPool.isPresent() && !settings.label.isEmpty()) {
      throw new IllegalArgumentException(
          "Consul's pool does not support a label: " + settings.label);
    }
  }

  private static void checkCandidate(WanConfig wan, InetAddress gossip) {
    InetAddress ip = wan.bind().map(InetSocketAddress::getAddress).orElse(gossip);
    if (!ip.isLoopbackAddress() && wan.tls().isEmpty()) {
      throw new IllegalArgumentException(
          "the WAN port on " + ip.getHostAddress() + " needs a CA, a certificate and a key");
    }
    if (!ip.equals(gossip) && !ip.isAnyLocalAddress() && !gossip.isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "WAN bind address (%s) must be the gossip address (%s) or a wildcard"
              .formatted(ip.getHostAddress(), gossip.getHostAddress()));
    }
  }

  static List<String> requireSeeds(List<String> seeds) {
    seeds.forEach(seed -> HostAndPort.parse(seed, GossipConfig.DEFAULT_PORT));
    return List.copyOf(seeds);
  }

  static String requireLabel(String label) {
    int labelBytes = Bytes.utf8(label).size();
    if (labelBytes > WireLimits.LABEL_BYTES) {
      throw new IllegalArgumentException(
          "label must have at most " + WireLimits.LABEL_BYTES + " bytes, has " + labelBytes);
    }
    return label;
  }

  static String requireName(String name) {
    int bytes = Bytes.utf8(name).size();
    if (bytes == 0 || bytes > WireLimits.NAME_BYTES) {
      throw new IllegalArgumentException(
          "node name must have 1 to " + WireLimits.NAME_BYTES + " bytes, has " + bytes);
    }
    if (name.codePoints().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("node name must not contain control characters");
    }
    return name;
  }

  static InetSocketAddress requireResolved(String what, InetSocketAddress address) {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          what + " (" + address.getHostString() + ") cannot be resolved");
    }
    return address;
  }

  static InetSocketAddress requireAdvertisable(InetSocketAddress address) {
    requireResolved("advertised address", address);
    requireNoZone(address.getAddress());
    if (address.getAddress().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "advertised address ("
              + address.getAddress().getHostAddress()
              + ") must be one that peers can reach, not a wildcard");
    }
    return address;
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

  static Map<String, String> requireTags(Map<String, String> tags) {
    int bytes = LayeredEngine.meta(tags).size();
    if (bytes > WireLimits.META_BYTES) {
      throw new IllegalArgumentException(
          "tags must have at most "
              + WireLimits.META_BYTES
              + " bytes encoded, have "
              + bytes
              + " including those added by the catalog"
              + (tags.keySet().stream().anyMatch(Pool::isWanTag)
                  ? ", the WAN join addresses and the exports; export by prefix or tag"
                  : ""));
    }
    return OrderedMap.copyOf(tags);
  }

  private static void requireEncryption(InetSocketAddress bind, GossipSecurity security) {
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
