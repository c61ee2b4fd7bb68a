package io.paceline.catalog.inmemory;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.registry.local.LocalRegistry;
import io.paceline.catalog.registry.local.MemoryOwner;
import io.paceline.catalog.registry.local.Prober;
import io.paceline.catalog.source.MemorySource;
import io.paceline.common.validation.Arguments;
import io.paceline.common.validation.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The catalog of one registry, which it owns. */
final class SingleNodeCatalog extends CatalogFront implements InMemoryCatalog {
  private static final CheckResult NOT_RUN =
      CheckResult.critical("an in-memory catalog runs no network checks");

  private final NodeEntry node;
  private final LocalRegistry registry;

  /** The instances by ID, without the fields that the registry adds. Guarded by itself. */
  private final Map<String, ServiceInstance> requested = new HashMap<>();

  private SingleNodeCatalog(NodeEntry node, MemorySource source) {
    super(source);
    this.node = node;
    var owner = new MemoryOwner(node, source, () -> this, SingleNodeCatalog::requireLocal);
    Prober noNetwork = (probe, timeout) -> CompletableFuture.completedFuture(NOT_RUN);
    this.registry = LocalRegistry.of(node.name(), owner, noNetwork);
    subscribe();
  }

  static SingleNodeCatalog create(String name, String address) {
    Arguments.require(!address.isEmpty(), "address", "\"\"", "not be empty");
    NodeEntry node = NodeEntry.builder(Names.require("node name", name), address, "").build();
    return new SingleNodeCatalog(node, new MemorySource());
  }

  private static void requireLocal(ServiceInstance instance) {
    if (instance.externalNode().isPresent()) {
      throw new IllegalArgumentException(
          "an in-memory catalog has no external nodes: give instance "
              + instance.id()
              + " an address instead");
    }
  }

  @Override
  public NodeEntry node() {
    return node;
  }

  @Override
  public String register(String service, int port) {
    Arguments.require(port != 0, "port", port, "be the one that the server has bound");
    ServiceInstance.Builder instance = ServiceInstance.builder(service).port(port);
    synchronized (requested) {
      forgetDeregistered();
      for (ServiceInstance other : requested.values()) {
        if (other.equals(instance.id(other.id()).build())) {
          return register(other);
        }
      }
      String id = service;
      for (int number = 2; isTaken(id); number++) {
        id = service + "-" + number;
      }
      return register(instance.id(id).build());
    }
  }

  @Override
  public String register(ServiceInstance instance, HealthCheck... checks) {
    synchronized (requested) {
      forgetDeregistered();
      join(registry.register(instance, List.of(checks)));
      requested.put(instance.id(), instance);
    }
    return instance.id();
  }

  private boolean isTaken(String id) {
    return registry.registrations().stream().anyMatch(other -> Names.equal(other.id(), id));
  }

  private void forgetDeregistered() {
    requested.keySet().removeIf(id -> registry.service(id).isEmpty());
  }

  @Override
  public boolean deregister(String id) {
    return join(registry.deregister(id));
  }

  private static <T> T join(CompletableFuture<T> change) {
    try {
      return change.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException rejection ? rejection : e;
    }
  }

  @Override
  public ServiceRegistry registry() {
    return registry;
  }

  @Override
  public void close() {
    registry.close();
    super.close();
  }

  @Override
  public String toString() {
    return "InMemoryCatalog[" + node.name() + " at " + node.address() + "]";
  }
}
