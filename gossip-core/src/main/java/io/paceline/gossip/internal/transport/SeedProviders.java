package io.paceline.gossip.internal.transport;

import io.paceline.common.internal.collect.OrderedMap;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.engine.SeedKind;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A node's seed providers, keyed by the seed name used in the engine.
 *
 * @param defaultPort the port to use for entries that do not specify one
 */
public record SeedProviders(Map<String, SeedProvider> byName, int defaultPort) {
  /** An instance with no providers, which treats every seed as a host. */
  public static final SeedProviders NONE = of(List.of(), PeerAddress.DEFAULT_PORT);

  /** Indexes the providers by name, adding a numeric suffix to duplicate names. */
  public static SeedProviders of(List<SeedProvider> providers, int defaultPort) {
    Map<String, SeedProvider> byName = new LinkedHashMap<>();
    for (SeedProvider provider : providers) {
      String name = provider.name();
      byName.put(byName.containsKey(name) ? name + " #" + (byName.size() + 1) : name, provider);
    }
    return new SeedProviders(OrderedMap.copyOf(byName), defaultPort);
  }

  /** Returns each provider's seed kind, keyed by provider name. */
  public Map<String, SeedKind> kinds() {
    Map<String, SeedKind> kinds = new LinkedHashMap<>();
    byName.forEach(
        (name, provider) ->
            kinds.put(name, provider.listsOtherClusters() ? SeedKind.SHARED_LIST : SeedKind.LIST));
    return kinds;
  }

  /**
   * Returns the provider with the given name. If there is none, treats the seed as a host and
   * returns a provider that lists only that host.
   */
  SeedProvider get(String seed) {
    return byName.getOrDefault(seed, _ -> List.of(seed));
  }
}
