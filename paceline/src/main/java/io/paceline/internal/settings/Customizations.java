package io.paceline.internal.settings;

import io.paceline.consul.internal.client.LoadedConfig;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.embedded.GossipConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Configuration that consists of code and therefore can only be supplied from Java. Only the seed
 * providers are exposed to applications. Not thread-safe.
 */
public final class Customizations {
  public final List<SeedProvider> seedProviders = new ArrayList<>();
  public final List<UnaryOperator<GossipConfig.Builder>> gossip = new ArrayList<>();
  public final List<UnaryOperator<LoadedConfig.Builder>> consulServers = new ArrayList<>();

  /** Creates an empty set of customizations. */
  public Customizations() {}

  static <B> B apply(List<UnaryOperator<B>> changes, B builder) {
    B changed = builder;
    for (UnaryOperator<B> change : changes) {
      changed = change.apply(changed);
    }
    return changed;
  }
}
