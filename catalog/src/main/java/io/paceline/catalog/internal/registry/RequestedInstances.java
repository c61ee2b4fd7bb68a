package io.paceline.catalog.internal.registry;

import io.paceline.catalog.ServiceInstance;
import io.paceline.common.internal.validation.Names;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tracks an application's registrations and generates IDs for instances registered with only a
 * service name and port. Not thread-safe.
 *
 * @param <T> the type of request object stored for each instance
 */
public final class RequestedInstances<T> {
  private final ManagedRegistry registry;
  private final Function<T, ServiceInstance> instanceOf;
  private final Map<String, T> byId = new HashMap<>();

  /**
   * Creates an empty set. {@code instanceOf} must return the instance as the application supplied
   * it, without the fields added by the registry.
   */
  public RequestedInstances(ManagedRegistry registry, Function<T, ServiceInstance> instanceOf) {
    this.registry = registry;
    this.instanceOf = instanceOf;
  }

  /**
   * Returns the instance previously registered with only this service name and port, or a new
   * instance with an unused ID. IDs are sequential rather than port-based. That way, a process that
   * crashes and restarts on different ports overwrites its stale entries in Consul.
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

  /** Returns the request currently registered under the given ID, if any. */
  public Optional<T> get(String id) {
    return Optional.ofNullable(byId.get(id)).filter(request -> registry.service(id).isPresent());
  }

  /** Records a request accepted by the registry, replacing any earlier request with the same ID. */
  public void put(T request) {
    forgetDeregistered();
    byId.put(instanceOf.apply(request).id(), request);
  }

  /** Removes a request, unless it has already been replaced. */
  public void remove(T request) {
    byId.remove(instanceOf.apply(request).id(), request);
  }

  /** Drops entries that the application has deregistered directly through the registry. */
  private void forgetDeregistered() {
    byId.keySet().removeIf(id -> registry.service(id).isEmpty());
  }
}
