package io.paceline.gossip.internal.node;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.UnsafeBindException;
import io.paceline.gossip.cluster.Encryption;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.wire.WireLimits;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Optional;

/** Rejects a {@link GossipConfig} whose settings are invalid or contradict each other. */
final class GossipConfigRules {
  private final GossipConfig config;

  GossipConfigRules(GossipConfig config) {
    this.config = config;
  }

  /** Checks the rules that need no network. */
  void check() {
    Names.requireMember("node name", config.node());
    Arguments.resolved("bind address", config.bind());
    config.join().forEach(SeedForm::parseHost);
    AnnouncedTags.requireFit(config.tags());

    config.cluster().ifPresent(GossipConfigRules::requireLabel);
    Arguments.notNegative("leave timeout", config.leaveTimeout());
    config.reconnectTimeout().ifPresent(time -> Arguments.positive("reconnect timeout", time));
    config.advertise().ifPresent(this::requireAdvertisable);
    requireNoZone(config.advertise().orElse(config.bind()).getAddress());
    requirePeersIfExpected();
    config.security().requireEncryption(config.bind(), config.optionNames());
    config.seedProviders().forEach(this::requireSeparable);
    // Validate the user's tags together with the ones that the node adds.
    AnnouncedTags.withFixedTags(config, config.tags());
  }

  /** Rejects a node that must have no peers, although its seeds or its key show that it should. */
  private void requirePeersIfExpected() {
    Optional<String> reason = config.whyNoPeers();
    if (reason.isPresent() && (config.hasSeeds() || !config.keys().isEmpty())) {
      throw new UnsafeBindException("will not join a cluster: " + reason.get());
    }
  }

  /**
   * Requires a key or a label if the provider may list members of other clusters. Otherwise, all
   * unprotected clusters on a network would merge.
   */
  private void requireSeparable(SeedProvider provider) {
    boolean encrypted = !config.keys().isEmpty() && config.encryption() == Encryption.REQUIRE;
    boolean separate =
        encrypted || config.cluster().isPresent() || config.bind().getAddress().isLoopbackAddress();
    if (provider.listsOtherClusters() && !separate) {
      throw new IllegalArgumentException(
          "seed %s also finds other clusters, so it needs a key that is enforced (%s) or a label (%s)"
              .formatted(
                  provider.name(),
                  config.optionNames().of("key-file"),
                  config.optionNames().of("cluster")));
    }
  }

  private static void requireLabel(String label) {
    int labelBytes = Bytes.utf8(label).size();
    if (labelBytes > WireLimits.LABEL_BYTES) {
      throw new IllegalArgumentException(
          "label must have at most " + WireLimits.LABEL_BYTES + " bytes, has " + labelBytes);
    }
  }

  private void requireAdvertisable(InetSocketAddress address) {
    Arguments.resolved("advertised address", address);
    requireNoZone(address.getAddress());
    if (address.getAddress().isAnyLocalAddress()) {
      throw new IllegalArgumentException(
          "advertised address ("
              + DisplayText.of(address.getAddress())
              + ") must be one that peers can reach, not a wildcard");
    }
    if (!config.awaitsAddress()) {
      requireAllowed("advertised address", address.getAddress());
    }
  }

  /**
   * Rejects link-local IPv6 addresses. They need a zone ID, which gossip messages cannot carry and
   * which is only meaningful on one host (RFC 4007).
   */
  private static void requireNoZone(InetAddress advertised) {
    if (advertised instanceof Inet6Address && advertised.isLinkLocalAddress()) {
      throw new IllegalArgumentException(
          "link-local address "
              + DisplayText.of(advertised)
              + " cannot be used by peers: bind to or advertise another address");
    }
  }

  /**
   * Rejects an address outside the allow-list, because peers with the same list would reject it.
   */
  void requireAllowed(String what, InetAddress address) {
    if (!config.allowList().test(address)) {
      throw new IllegalArgumentException(
          what
              + " ("
              + DisplayText.of(address)
              + ") must be in the node's own allow-list "
              + config.allow());
    }
  }

  /**
   * Rejects remote seeds if the node is bound to loopback, since it could not reach them. Seed
   * names are resolved only in that case. Unresolvable names are accepted because they may resolve
   * later.
   */
  void requireReachableSeeds() {
    InetAddress bound = config.bind().getAddress();
    if (!bound.isLoopbackAddress() || config.advertise().isPresent()) {
      return;
    }
    for (String seed : config.join()) {
      if (isOnAnotherHost(SeedForm.parseHost(seed).host())) {
        throw new IllegalArgumentException(
            "seed "
                + seed
                + " is on another host, but the node is bound to "
                + DisplayText.of(bound)
                + ", which other hosts cannot reach; "
                + loopbackRemedy());
      }
    }
  }

  /**
   * Returns a message if a seed is meant to search the network, but can only search this host. That
   * is no error, because it lets the members on one machine find each other.
   */
  Optional<String> confinedSeed() {
    return config.seedProviders().stream()
        .filter(provider -> provider.listsOtherClusters() && config.isConfinedToHost())
        .findFirst()
        .map(
            provider ->
                "seed %s finds no members on other hosts, because this one has no key and stays on loopback; %s"
                    .formatted(provider.name(), loopbackRemedy()));
  }

  private String loopbackRemedy() {
    String rebind = "set " + config.optionNames().of("bind") + " to an address that they can reach";
    if (!config.keys().isEmpty() || config.allowUnencrypted()) {
      return rebind;
    }
    // With a key, the default address is no longer loopback.
    return GossipSecurity.keyRemedy(config.optionNames())
        + (config.anyPort() ? "" : ", and " + rebind);
  }

  private static boolean isOnAnotherHost(String host) {
    try {
      for (InetAddress address : InetAddress.getAllByName(host)) {
        if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
          return false;
        }
      }
      return true;
    } catch (IOException _) {
      return false; // not resolvable yet
    }
  }
}
