package io.paceline.spring;

import io.paceline.catalog.balancer.NoInstanceException;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.balancer.Balancer;
import io.paceline.catalog.internal.balancer.ChosenEntry;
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
  private final CalledService service;
  private final Supplier<Balancer> balancer;
  private final ReactorServiceInstanceLoadBalancer fallback;

  /**
   * @param fallback the load balancer that queries the other discovery clients if a service has no
   *     instances in the catalog
   */
  CatalogLoadBalancer(
      CalledService service,
      PacelineLifecycle lifecycle,
      DiscoveryRules rules,
      List<ChooserCustomizer> customizers,
      ReactorServiceInstanceLoadBalancer fallback) {
    this.service = service;
    this.balancer =
        lifecycle.derived(
            _ ->
                Balancer.of(
                    ServiceHttpClients.chooser(lifecycle, service.name(), rules, customizers)));
    this.fallback = fallback;
  }

  @Override
  @SuppressWarnings("rawtypes") // required by Spring's method signature
  public Mono<Response<ServiceInstance>> choose(Request request) {
    return Mono.defer(
        () -> {
          Balancer chooser = balancer.get();
          Routing routing = service.routing(request, chooser);
          Optional<ChosenEntry> chosen = pick(chooser, request, routing);
          return chosen.isPresent() ? found(request, chosen.get()) : afterLoading(request, routing);
        });
  }

  private Mono<Response<ServiceInstance>> found(Request<?> request, ChosenEntry chosen) {
    return service.found(request, new ChosenInstance(chosen, service));
  }

  /**
   * Picks an instance. When Spring retries a request, the previous instance is avoided if possible.
   */
  private static Optional<ChosenEntry> pick(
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
    CompletableFuture<Void> loaded = balancer.get().loaded(routing);
    return Mono.fromFuture(loaded, /* suppressCancel= */ true)
        .then(
            Mono.defer(
                () -> {
                  Balancer chooser = balancer.get();
                  return pick(chooser, request, routing)
                      .map(chosen -> found(request, chosen))
                      .orElseGet(() -> fromOthers(request, routing));
                }));
  }

  /**
   * Falls back to the other discovery clients if the service is absent from the catalog. Falling
   * back in any other case would bypass the filters.
   */
  private Mono<Response<ServiceInstance>> fromOthers(Request<?> request, Routing routing) {
    NoInstanceException reason = balancer.get().noInstance(routing);
    if (reason.reason() != NoInstanceException.Reason.ABSENT) {
      return service.noInstance(request, reason);
    }
    return fallback
        .choose(request)
        .filter(Response::hasServer)
        .switchIfEmpty(Mono.defer(() -> service.noInstance(request, reason)));
  }
}
