package io.paceline.spring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.adapter.ServiceChoosers;
import io.paceline.catalog.internal.balancer.Selection;
import io.paceline.catalog.internal.front.CatalogFront;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Reads the instances that are eligible for traffic. Used by both discovery clients. Thread-safe.
 */
final class CatalogReader {
  /** The service that lists the members or Consul servers. Gateways must not route to it. */
  static final String MEMBERS = "consul";

  /** The longest wait for the list of services. A heartbeat event announces a later answer. */
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);

  private final CatalogFront catalog;
  private final DiscoveryRules rules;
  private final ServiceChoosers choosers;

  private final AtomicBoolean retainsAll = new AtomicBoolean();

  // Guarded by this.
  private List<String> lastServices = List.of();

  CatalogReader(CatalogFront catalog, DiscoveryRules rules) {
    this.catalog = catalog;
    this.rules = rules;
    this.choosers =
        new ServiceChoosers(
            service -> rules.restrict(ServiceChooser.builder(catalog, service)).build());
  }

  /** Returns a supplier that creates a new reader whenever the node restarts. */
  static Supplier<CatalogReader> of(PacelineLifecycle lifecycle, DiscoveryRules rules) {
    return lifecycle.derived(paceline -> new CatalogReader(lifecycle.catalog(), rules));
  }

  /**
   * Returns the service's instances. The future completes immediately, unless the service is still
   * loading. It fails with a {@link ServiceUnknownException} if the catalog does not know the
   * service and no earlier instances are cached.
   */
  CompletableFuture<List<ServiceInstance>> instances(String service) {
    return catalog.load(service).thenApply(done -> instances(service, choosers.selection(service)));
  }

  private List<ServiceInstance> instances(String service, Selection selection) {
    if (selection.isUnknown()) {
      throw new ServiceUnknownException(service, selection.freshness());
    }
    return selection.entries().stream()
        .map(entry -> PacelineServiceInstance.of(entry, rules))
        .toList();
  }

  /**
   * Returns the names of all services. Consul and agents send a service only on demand, so the
   * first call starts to watch their entire catalog, until the node closes. The future never fails,
   * because gateways list the services during startup.
   */
  CompletableFuture<List<String>> services() {
    if (!retainsAll.getAndSet(true)) {
      catalog.retainAll();
    }
    return catalog.loadAll(LIST_TIMEOUT).thenApply(loaded -> loadedServices());
  }

  /** Previously seen names are retained while the catalog is out of date. */
  private synchronized List<String> loadedServices() {
    CatalogSnapshot snapshot = catalog.snapshot();
    Stream<String> shown =
        snapshot.services().stream()
            .map(ServiceView::service)
            .filter(name -> !name.equals(MEMBERS))
            .map(rules::listedName);
    if (snapshot.freshness().isCurrent()) {
      lastServices = shown.toList();
      return lastServices;
    }
    return Stream.concat(shown, lastServices.stream()).distinct().toList();
  }
}
