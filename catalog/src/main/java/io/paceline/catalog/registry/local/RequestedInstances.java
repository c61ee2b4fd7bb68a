package io.paceline.catalog.registry.local;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.validation.Names;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tracks an application's registrations, and generates IDs for instances registered with only a
 * service name and port. Not thread-safe.
 *
 * @param <T> what the caller keeps for each instance
 */
public final class RequestedInstances<T> {
  private final ManagedRegistry registry;
  private final Function<T, ServiceInstance> instanceOf;
  private final Map<String, T> byId = new HashMap<>();

  /**
   * Creates an empty set. The function returns an instance as the application gave it, without the
   * fields that the registry adds.
   */
  public RequestedInstances(ManagedRegistry registry, Function<T, ServiceInstance> instanceOf) {
    this.registry = registry;
    this.instanceOf = instanceOf;
  }

  /**
   * Returns the instance that was requested with just this service and port, or a new one with an
   * unused ID. IDs are numbered instead of derived from the port, so that after a restart on other
   * ports, the new instances replace those that a crash has left in Consul.
   */
  public ServiceInstance instanceFor(String service, int port) {
    forgetDeregistered();
    ServiceInstance.Builder instance = ServiceInstance.builder(service).port(port);
    for (T request : byId.values()) {
      ServiceInstance known = instanceOf.apply(request);
      if (known.equals(instance.id(known.id()).build())) {
        return known;
      }
    }
    String id = service;
    for (int number = 2; isTaken(id); number++) {
      id = service + "-" + number;
    }
    return instance.id(id).build();
  }

  /** Returns whether an ID is in use. Case is ignored, as in Consul. */
  private boolean isTaken(String id) {
    return registry.registrations().stream().anyMatch(other -> Names.equal(other.id(), id));
  }

  /** Returns the request that owns an ID. */
  public Optional<T> get(String id) {
    return Optional.ofNullable(byId.get(id)).filter(request -> registry.service(id).isPresent());
  }

  /** Records a request that the registry has accepted. It replaces the one with the same ID. */
  public void put(T request) {
    forgetDeregistered();
    byId.put(instanceOf.apply(request).id(), request);
  }

  /** Forgets a request, unless another one has replaced it. */
  public void remove(T request) {
    byId.remove(instanceOf.apply(request).id(), request);
  }

  /** Drops entries that the application has deregistered directly through the registry. */
  private void forgetDeregistered() {
    byId.keySet().removeIf(id -> registry.service(id).isEmpty());
  }
}
