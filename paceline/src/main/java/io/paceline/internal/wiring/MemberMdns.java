package io.paceline.internal.wiring;

import io.paceline.dns.MdnsConfig;
import io.paceline.dns.internal.mdns.LinkLocator;
import io.paceline.dns.internal.mdns.MdnsDriver;
import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.internal.seeds.MdnsSeeds;
import io.paceline.internal.settings.PacelineConfig;
import io.paceline.internal.settings.SettingValues;
import io.paceline.internal.settings.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a member's one mDNS responder serves: its services, its {@code mdns} seed, or both. */
record MemberMdns(MdnsConfig config, List<LinkLocator> links, Optional<MdnsSeeds> seed) {
  /** Returns empty if the member needs no responder. */
  static Optional<MemberMdns> of(PacelineConfig settings, SettingValues values) throws IOException {
    Optional<MdnsSeeds> seed =
        settings.gossip().map(GossipConfig::seedProviders).orElse(List.of()).stream()
            .filter(MdnsSeeds.class::isInstance)
            .map(MdnsSeeds.class::cast)
            .findFirst();
    if (settings.mdns().isEmpty() && seed.isEmpty()) {
      return Optional.empty();
    }
    MdnsConfig config = settings.mdns().orElseGet(() -> MdnsConfig.builder().build());
    return Optional.of(new MemberMdns(config, links(config, values), seed));
  }

  /** Follows an interface or a block by its name, because it may have no address yet. */
  private static List<LinkLocator> links(MdnsConfig config, SettingValues values)
      throws IOException {
    if (!values.has(Settings.MDNS)) {
      return config.links().stream().map(LinkLocator::of).toList();
    }
    List<LinkLocator> links = new ArrayList<>();
    for (String text : values.list(Settings.MDNS)) {
      Optional<String> network = LocalAddress.network(text);
      links.add(
          network.isPresent()
              ? new LinkLocator(text, () -> addressOf(network.get()))
              : LinkLocator.of(values.localAddress(Settings.MDNS, text, 0).getAddress()));
    }
    return List.copyOf(links);
  }

  private static Optional<InetAddress> addressOf(String network) {
    try {
      return LocalAddress.findPresent(network);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  MdnsDriver start(DefaultGossipNode node) {
    return MdnsDriver.start(
        config,
        links,
        seed.map(seeds -> seeds.attach(node::address)),
        node.name(),
        node.catalog(),
        node.registry());
  }
}
