package io.paceline.spring;

import io.paceline.Paceline;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.internal.wiring.PacelineInternals;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;

/** The registries that the application uses alongside Paceline, such as Eureka. Thread-safe. */
final class OtherRegistries {
  private final ObjectProvider<DiscoveryClient> clients;
  private final QueryTags tags;

  private volatile @Nullable UnionSource union;
  private volatile boolean stopped;

  OtherRegistries(ObjectProvider<DiscoveryClient> clients, QueryTags tags) {
    this.clients = clients;
    this.tags = tags;
  }

  /**
   * Returns the node's catalog merged with the other registries. The merged catalog is closed
   * together with the node.
   */
  DefaultServiceCatalog addTo(Paceline paceline) {
    DefaultServiceCatalog primary = PacelineInternals.runtime(paceline).catalog();
    if (stopped) {
      // The context is shutting down and may already have destroyed the discovery clients.
      return primary;
    }
    List<DiscoveryClient> others =
        clients.orderedStream().filter(OtherRegistries::isOtherRegistry).toList();
    if (others.isEmpty()) {
      return primary;
    }
    UnionSource source =
        new UnionSource(primary.source(), others, paceline.dc(), tags, UnionSource.POLL_INTERVAL);
    union = source;
    return primary.withSource(source);
  }

  /** Stops polling, which would otherwise recreate the Eureka client during shutdown. */
  void stopReading() {
    stopped = true;
    UnionSource source = union;
    if (source != null) {
      source.close();
    }
  }

  /**
   * Returns whether the client represents another registry. Built-in clients don't count, including
   * {@code SimpleDiscoveryClient}, whose static addresses are only a last resort.
   */
  static boolean isOtherRegistry(DiscoveryClient client) {
    return !(client instanceof PacelineDiscoveryClient
        || client instanceof CompositeDiscoveryClient
        || client instanceof SimpleDiscoveryClient);
  }
}
