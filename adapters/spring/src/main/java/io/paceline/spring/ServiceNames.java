package io.paceline.spring;

import io.paceline.Paceline;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.UnreachableServices;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.internal.wiring.ConsulIntegration;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.internal.wiring.PacelineRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Lists the names of all services. Consul is asked for just the names, because a watch of its whole
 * catalog is expensive. The last names are kept during an outage, and gossip may add to them.
 * Thread-safe.
 */
final class ServiceNames {
  /** The longest wait for the names. A heartbeat event announces a later answer. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final DefaultServiceCatalog catalog;
  private final Optional<ConsulIntegration> consul;
  private final AtomicBoolean inUse = new AtomicBoolean();
  private volatile List<String> last = List.of();

  ServiceNames(DefaultServiceCatalog catalog, Optional<ConsulIntegration> consul) {
    this.catalog = catalog;
    this.consul = consul;
  }

  static ServiceNames of(Paceline paceline) {
    PacelineRuntime runtime = PacelineInternals.runtime(paceline);
    return new ServiceNames(
        runtime.catalog(), runtime.consul().filter(it -> it.catalog().isPresent()));
  }

  /** Returns the names. The future never fails, because gateways list them during startup. */
  CompletableFuture<List<String>> list() {
    boolean isFirst = !inUse.getAndSet(true);
    if (consul.isPresent()) {
      ConsulIntegration servers = consul.get();
      return readFrom(servers)
          .thenCompose(read -> servers.suppliedServiceNames().thenApply(more -> union(read, more)));
    }
    if (isFirst) {
      catalog.retainAll(); // an agent sends its catalog only on demand
    }
    return catalog.loadAll(TIMEOUT).thenApply(_ -> loaded());
  }

  private CompletableFuture<List<String>> readFrom(ConsulIntegration servers) {
    CompletableFuture<List<String>> read = servers.serviceNames().thenApply(names -> last = names);
    boolean isOutage = catalog.snapshot().sourceFreshness().isStale() && !last.isEmpty();
    return isOutage
        ? CompletableFuture.completedFuture(last)
        : SharedThreads.completeAfter(TIMEOUT, read.exceptionally(_ -> last), last);
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  /** Returns whether the application lists names that can change without a new snapshot. */
  boolean needPolling() {
    return consul.isPresent() && inUse.get();
  }

  private synchronized List<String> loaded() {
    CatalogSnapshot snapshot = catalog.snapshot();
    // The list cannot fail, and a gateway would drop its routes to the services that it omits.
    List<String> visible =
        Stream.concat(snapshot.services().stream(), unreachableIn(snapshot))
            .map(ServiceView::service)
            .toList();
    if (snapshot.freshness().isCurrent()) {
      last = visible;
    }
    return union(visible, last);
  }

  /**
   * Returns the services that may be running although no instance is known. An agent does not say
   * why it cannot tell, so all of those count, as long as the agent itself responds.
   */
  private static Stream<ServiceView> unreachableIn(CatalogSnapshot snapshot) {
    return snapshot.freshness().isCurrent()
        ? snapshot.unknownServices().stream()
            .filter(view -> FreshnessCause.UNAVAILABLE.explains(view.freshness()))
        : UnreachableServices.in(snapshot);
  }
}
