package io.paceline.dns.internal.zone;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.source.ForwardedLookups;
import io.paceline.catalog.internal.source.ForwardedLookups.PreparedQueryResult;
import io.paceline.common.internal.validation.Names;
import io.paceline.dns.internal.records.ServiceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Gives a single DNS lookup non-blocking access to {@link ForwardedLookups}. If a result is still
 * pending, the methods return empty and mark the lookup's freshness as unknown. The query is then
 * retried once the result arrives.
 */
record ForwardedNames(Zone.Lookup lookup) {
  private static final Freshness NO_RESULT =
      FreshnessCause.LOADING.unknown("no result from Consul");

  boolean isAvailable() {
    return lookup.loads().canForward();
  }

  boolean isFederated(String datacenter) {
    return result(List.of("datacenters"), ForwardedLookups::datacenters).orElse(List.of()).stream()
        .anyMatch(known -> Names.equal(known, datacenter));
  }

  List<ServiceEntry> service(String datacenter, String name) {
    String dc = Names.lowerCase(datacenter);
    return result(List.of("service", dc, name), to -> to.service(dc, Names.lowerCase(name)))
        .orElse(List.of());
  }

  Optional<NodeEntry> node(String datacenter, String name) {
    String dc = Names.lowerCase(datacenter);
    return result(List.of("node", dc, name), to -> to.node(dc, Names.lowerCase(name)))
        .flatMap(Function.identity());
  }

  Optional<PreparedQueryResult> preparedQuery(String datacenter, String name) {
    String dc = Names.lowerCase(datacenter);
    return result(List.of("query", dc, name), to -> to.preparedQuery(dc, Names.lowerCase(name)));
  }

  List<ServiceType> serviceTypes() {
    List<ServiceType> types = new ArrayList<>();
    for (Transport transport : Transport.values()) {
      result(List.of("services with", transport.label()), to -> to.servicesWith(transport))
          .orElse(List.of())
          .forEach(service -> types.add(new ServiceType(service, transport)));
    }
    return types;
  }

  List<String> nodesAt(String address) {
    return result(List.of("nodes at", address), to -> to.nodesAt(address)).orElse(List.of());
  }

  List<String> servicesAt(String address) {
    return result(List.of("services at", address), to -> to.servicesAt(address)).orElse(List.of());
  }

  private <T> Optional<T> result(
      List<String> key, Function<ForwardedLookups, CompletableFuture<T>> ask) {
    if (!isAvailable()) {
      return Optional.empty();
    }
    CompletableFuture<T> result = lookup.loads().forward(key, ask);
    if (result.isDone() && !result.isCompletedExceptionally()) {
      return Optional.of(result.join());
    }
    lookup.read().add(NO_RESULT);
    return Optional.empty();
  }
}
