package io.paceline.spring;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.selection.ServiceChooser;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import reactor.core.publisher.Mono;

/**
 * Spring Cloud's load balancer for one service, on a {@link ServiceChooser}. Each choice reads the
 * current catalog. It waits only for a service that the catalog is about to learn. Thread-safe.
 */
final class CatalogLoadBalancer implements ReactorServiceInstanceLoadBalancer {
  private record Source(ServiceCatalog catalog, ServiceChooser chooser) {
    Optional<Mono<Response<ServiceInstance>>> choose() {
      return chooser
          .choose()
          .map(chosen -> Mono.just(new DefaultResponse(new ChosenInstance(chosen, catalog))));
    }
  }

  private final String service;
  private final Supplier<Source> source;
  private final ReactorServiceInstanceLoadBalancer fallback;

  /**
   * @param fallback asks the other discovery clients for a service without instances in the catalog
   */
  CatalogLoadBalancer(
      String service,
      PacelineLifecycle lifecycle,
      DiscoveryRules rules,
      List<ChooserCustomizer> customizers,
      ReactorServiceInstanceLoadBalancer fallback) {
    this.service = service;
    this.source = lifecycle.derived(paceline -> source(lifecycle, service, rules, customizers));
    this.fallback = fallback;
  }

  private static Source source(
      PacelineLifecycle lifecycle,
      String service,
      DiscoveryRules rules,
      List<ChooserCustomizer> customizers) {
    ServiceChooser.Builder builder = rules.restrict(lifecycle.chooser(service));
    customizers.forEach(customizer -> customizer.customize(service, builder));
    return new Source(lifecycle.catalog(), builder.build());
  }

  @Override
  @SuppressWarnings("rawtypes") // Spring's signature
  public Mono<Response<ServiceInstance>> choose(Request request) {
    return Mono.defer(() -> source.get().choose().orElseGet(() -> afterLoading(request)));
  }

  private Mono<Response<ServiceInstance>> afterLoading(Request<?> request) {
    CompletableFuture<Void> loaded = source.get().catalog.load(service);
    return Mono.fromFuture(loaded, /* suppressCancel= */ true)
        .then(Mono.defer(() -> source.get().choose().orElseGet(() -> fallback.choose(request))));
  }
}
