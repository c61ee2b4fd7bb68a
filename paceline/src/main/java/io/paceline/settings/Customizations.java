package io.paceline.settings;

import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.ConsulCatalogConfig;
import io.paceline.dns.config.DnsConfig;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.embedded.GossipConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The parts of a configuration that only a Java program can supply, because they are code and not
 * text. Applications can add only seed providers. Not thread-safe.
 */
public final class Customizations {
  public final List<SeedProvider> seedProviders = new ArrayList<>();
  public final List<UnaryOperator<GossipConfig.Builder>> gossip = new ArrayList<>();
  public final List<UnaryOperator<DnsConfig.Builder>> dns = new ArrayList<>();
  public final List<UnaryOperator<ClientConfig.Builder>> consulServers = new ArrayList<>();
  public final List<UnaryOperator<ConsulCatalogConfig.Builder>> consulReads = new ArrayList<>();

  /** Creates customizations that change nothing. */
  public Customizations() {}

  static <B> B apply(List<UnaryOperator<B>> changes, B builder) {
    B changed = builder;
    for (UnaryOperator<B> change : changes) {
      changed = change.apply(changed);
    }
    return changed;
  }
}
