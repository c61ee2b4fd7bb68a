package io.paceline.spring;

import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds services by reading the catalog at each subscription. Never blocks. */
final class PacelineReactiveDiscoveryClient implements ReactiveDiscoveryClient {
  private final Supplier<CatalogReader> reader;
  private final int order;

  PacelineReactiveDiscoveryClient(Supplier<CatalogReader> reader, int order) {
    this.reader = reader;
    this.order = order;
  }

  @Override
  public String description() {
    return "Paceline";
  }

  @Override
  public Flux<ServiceInstance> getInstances(String serviceId) {
    return Mono.fromFuture(() -> reader.get().instances(serviceId)).flatMapMany(Flux::fromIterable);
  }

  @Override
  public Flux<String> getServices() {
    return Mono.fromFuture(() -> reader.get().services()).flatMapMany(Flux::fromIterable);
  }

  @Override
  public int getOrder() {
    return order;
  }
}
