package io.paceline.spring;

import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.balancer.engine.Balancer;
import io.paceline.catalog.balancer.engine.Chosen;
import io.paceline.catalog.front.CatalogFront;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import reactor.core.publisher.Mono;

/**
 * A Spring Cloud load balancer for one service, backed by a {@link ServiceChooser}. It reads the
 * current catalog for each request, and waits only if the service is still loading. Thread-safe.
 */
final class CatalogLoadBalancer implements ReactorServiceInstanceLoadBalancer {
  private record Source(CatalogFront catalog, Balancer chooser) {}

  private final CalledService service;
  private final Supplier<Source> source;
  private final ReactorServiceInstanceLoadBalancer fallback;

  /**
   * @param fallback asks the other discovery clients for a service without instances in the catalog
   */
  CatalogLoadBalancer(
      CalledService service,
      PacelineLifecycle lifecycle,
      DiscoveryRules rules,
      List<ChooserCustomizer> customizers,
      ReactorServiceInstanceLoadBalancer fallback) {
    this.service = service;
    this.source =
        lifecycle.derived(paceline -> source(lifecycle, service.name(), rules, customizers));
    this.fallback = fallback;
  }

  private static Source source(
      PacelineLifecycle lifecycle,
      String service,
      DiscoveryRules rules,
      List<ChooserCustomizer> customizers) {
    return new Source(
        lifecycle.catalog(),
        Balancer.of(ServiceHttpClients.chooser(lifecycle, service, rules, customizers)));
  }

  @Override
  @SuppressWarnings("rawtypes") // Spring's signature
  public Mono<Response<ServiceInstance>> choose(Request request) {
    return Mono.defer(
        () -> {
          Routing routing = service.routing(request, source.get().chooser);
          return fromCatalog(request, routing).orElseGet(() -> afterLoading(request, routing));
        });
  }

  private Optional<Mono<Response<ServiceInstance>>> fromCatalog(
      Request<?> request, Routing routing) {
    Source now = source.get();
    return pick(now.chooser, request, routing)
        .map(chosen -> service.found(request, new ChosenInstance(chosen, now.catalog, service)));
  }

  /** Picks an instance. A Spring retry avoids the previous instance if possible. */
  private static Optional<Chosen> pick(
      Balancer chooser, @Nullable Request<?> request, Routing routing) {
    if (request != null
        && request.getContext() instanceof RetryableRequestContext retry
        && retry.getPreviousServiceInstance() instanceof ChosenInstance previous) {
      return chooser
          .choose(routing, entry -> !previous.hasTried(entry))
          .or(() -> chooser.choose(routing));
    }
    return chooser.choose(routing);
  }

  private Mono<Response<ServiceInstance>> afterLoading(Request<?> request, Routing routing) {
    CompletableFuture<Void> loaded = source.get().catalog.load(service.name());
    return Mono.fromFuture(loaded, /* suppressCancel= */ true)
        .then(
            Mono.defer(
                () -> fromCatalog(request, routing).orElseGet(() -> fromOthers(request, routing))));
  }

  /** Falls back only for an absent service, because the fallback would bypass the filters. */
  private Mono<Response<ServiceInstance>> fromOthers(Request<?> request, Routing routing) {
    NoInstanceException reason = source.get().chooser.noInstance(routing);
    if (reason.reason() != NoInstanceException.Reason.ABSENT) {
      return service.noInstance(request, reason);
    }
    return fallback
        .choose(request)
        .filter(Response::hasServer)
        .switchIfEmpty(Mono.defer(() -> service.noInstance(request, reason)));
  }
}
