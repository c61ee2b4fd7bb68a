package io.paceline.spring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.adapter.ServiceChoosers;
import io.paceline.catalog.balancer.engine.Selection;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.front.Scope;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;

/** Reads the instances that are eligible for traffic, for both discovery clients. Thread-safe. */
final class CatalogReader {
  /** Lists the members or Consul's servers. A gateway must not create a route to it. */
  static final String MEMBERS = "consul";

  private final CatalogFront catalog;
  private final ServiceChoosers choosers;

  // Guarded by this.
  private List<String> lastServices = List.of();

  CatalogReader(CatalogFront catalog, DiscoveryRules rules) {
    this.catalog = catalog;
    this.choosers =
        new ServiceChoosers(
            service -> rules.restrict(ServiceChooser.builder(catalog, service)).build());
  }

  /** A reader for each run of the node. */
  static Supplier<CatalogReader> of(PacelineLifecycle lifecycle, DiscoveryRules rules) {
    return lifecycle.derived(paceline -> new CatalogReader(lifecycle.catalog(), rules));
  }

  /**
   * Complete at once, unless the catalog is about to learn the service. Fails with a {@link
   * ServiceUnknownException} if the catalog does not know it, and no earlier instances are kept.
   */
  CompletableFuture<List<ServiceInstance>> instances(String service) {
    // The local answer is always awaited, because another registry may add instances to it.
    Scope awaited = choosers.selection(service).isEmpty() ? Scope.EVERYWHERE : Scope.LOCAL;
    return catalog
        .load(service, awaited)
        .thenApply(done -> instances(service, choosers.selection(service)));
  }

  private List<ServiceInstance> instances(String service, Selection selection) {
    if (selection.isUnknown()) {
      throw new ServiceUnknownException(service, selection.freshness());
    }
    return selection.entries().stream()
        .map(entry -> PacelineServiceInstance.of(entry, catalog))
        .toList();
  }

  /**
   * Only a current catalog removes a name. It never fails, because Spring's health indicator and
   * gateways call it while the application starts.
   */
  synchronized List<String> services() {
    CatalogSnapshot snapshot = catalog.snapshot();
    Stream<String> shown =
        Stream.concat(
                Stream.of(snapshot),
                snapshot.remotes().stream()
                    .filter(RemoteDatacenter::allowsFailover)
                    .map(RemoteDatacenter::catalog))
            .flatMap(one -> one.services().stream())
            .map(ServiceView::service)
            .filter(name -> !name.equals(MEMBERS));
    if (snapshot.freshness().isCurrent()) {
      lastServices = shown.distinct().toList();
      return lastServices;
    }
    return Stream.concat(shown, lastServices.stream()).distinct().toList();
  }
}
