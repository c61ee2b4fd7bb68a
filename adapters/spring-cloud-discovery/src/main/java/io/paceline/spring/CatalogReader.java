package io.paceline.spring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.selection.Locality;
import io.paceline.catalog.selection.SelectionContext;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.catalog.selection.Selector;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;

/** Reads the instances that are eligible for traffic, for both discovery clients. Thread-safe. */
final class CatalogReader {
  private final ServiceCatalog catalog;
  private final SelectionPolicy policy;
  private final String zone;

  CatalogReader(ServiceCatalog catalog, PacelineProperties properties) {
    this.catalog = catalog;
    this.policy = policy(properties.discovery());
    this.zone = properties.zone();
  }

  private static SelectionPolicy policy(PacelineProperties.Discovery discovery) {
    SelectionPolicy policy = SelectionPolicy.DEFAULT;
    if (discovery.onlyPassing()) {
      policy = policy.toBuilder().worstHealth(HealthStatus.PASSING).build();
    }
    return discovery.preferZone()
        ? policy.toBuilder().locality(Locality.SAME_ZONE).build()
        : policy;
  }

  /** Complete at once, unless the first lookup of a service needs a linked datacenter. */
  CompletableFuture<List<ServiceInstance>> instances(String service) {
    CompletableFuture<Void> imported = catalog.load(service);
    boolean importing = !imported.isDone();
    List<ServiceInstance> known = select(service);
    return importing && known.isEmpty()
        ? imported.thenApply(done -> select(service))
        : CompletableFuture.completedFuture(known);
  }

  private List<ServiceInstance> select(String service) {
    CatalogSnapshot snapshot = catalog.snapshot();
    ServiceView view = snapshot.preferred(service, ServiceFilter.atLeast(policy.worstHealth()));
    SelectionContext context = SelectionContext.builder(Instant.now()).zone(zone).build();
    return Selector.select(view.entries(), policy, context).entries().stream()
        .map(
            entry ->
                PacelineServiceInstance.of(
                    entry, snapshot.remote(entry.node().datacenter()).isPresent()))
        .toList();
  }

  List<String> services() {
    CatalogSnapshot snapshot = catalog.snapshot();
    return Stream.concat(
            Stream.of(snapshot), snapshot.remotes().stream().map(RemoteDatacenter::catalog))
        .flatMap(one -> one.services().stream())
        .map(ServiceView::service)
        .distinct()
        .toList();
  }
}
