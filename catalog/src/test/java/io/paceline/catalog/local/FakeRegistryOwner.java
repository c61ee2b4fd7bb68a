package io.paceline.catalog.local;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.WatchedCatalog;
import io.paceline.catalog.registry.RegisteredService;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A catalog with room for {@value #ROOM} services, and a disk. */
final class FakeRegistryOwner implements RegistryOwner {
  static final int ROOM = 20;

  final Map<String, ServiceInstance> shown = new LinkedHashMap<>();
  Map<String, RegisteredService> disk = Map.of();
  boolean full;
  boolean roomTaken;
  int writes;
  final WatchedCatalog catalog = new WatchedCatalog();
  CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

  @Override
  public ServiceCatalog catalog() {
    return catalog;
  }

  @Override
  public CompletableFuture<Void> requireRoom(
      List<ServiceInstance> registered, List<String> deregistered) {
    Map<String, ServiceInstance> next = new LinkedHashMap<>(shown);
    next.keySet().removeAll(deregistered);
    registered.forEach(instance -> next.put(instance.id(), instance));
    return next.size() > ROOM
        ? CompletableFuture.failedFuture(new IllegalArgumentException("no room"))
        : CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Void> store(Map<String, RegisteredService> services) {
    if (full) {
      return CompletableFuture.failedFuture(new IOException("the disk is full"));
    }
    writes++;
    disk = services;
    return written;
  }

  @Override
  public CompletableFuture<Void> publish(
      List<ServiceInstance> registered, List<String> deregistered) {
    if (roomTaken && !registered.isEmpty()) {
      return CompletableFuture.failedFuture(new IllegalArgumentException("no room"));
    }
    shown.keySet().removeAll(deregistered);
    registered.forEach(instance -> shown.put(instance.id(), instance));
    return CompletableFuture.completedFuture(null);
  }
}
