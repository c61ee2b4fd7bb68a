package io.paceline.spring;

import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.ServiceChoosers;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Reads the instances that are eligible for traffic. Used by both discovery clients. Thread-safe.
 */
final class CatalogReader {
  /** The service that lists the members or Consul servers. Gateways must not route to it. */
  static final String MEMBERS = "consul";

  private final DefaultServiceCatalog catalog;
  private final DiscoveryRules rules;
  private final ServiceChoosers choosers;
  private final ServiceNames names;

  CatalogReader(DefaultServiceCatalog catalog, ServiceNames names, DiscoveryRules rules) {
    this.names = names;
    this.catalog = catalog;
    this.rules = rules;
    this.choosers = new ServiceChoosers(service -> rules.chooser(catalog, service).build());
  }

  /** Returns a supplier that creates a new reader whenever the node restarts. */
  static Supplier<CatalogReader> of(PacelineLifecycle lifecycle, DiscoveryRules rules) {
    return lifecycle.derived(
        _ -> new CatalogReader(lifecycle.catalog(), lifecycle.serviceNames(), rules));
  }

  /**
   * Returns the service's instances. The future completes immediately, unless the service is still
   * loading. As with Eureka's client, an outage yields the last known instances or an empty list,
   * because applications look up services during startup and do not expect a failure.
   */
  CompletableFuture<List<ServiceInstance>> instances(String service) {
    return catalog.load(service).thenApply(_ -> instances(choosers.get(service)));
  }

  private List<ServiceInstance> instances(ServiceChooser chooser) {
    return Balancer.of(chooser).selection().entries().stream()
        .map(entry -> PacelineServiceInstance.of(entry, rules))
        .toList();
  }

  /** Returns the names of all services. The future never fails. */
  CompletableFuture<List<String>> services() {
    return names.list().thenApply(this::listed);
  }

  private List<String> listed(List<String> all) {
    return all.stream()
        .filter(name -> !name.equals(MEMBERS))
        .map(rules::listedName)
        .distinct()
        .toList();
  }
}
