package io.paceline.catalog.registry.local;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.common.concurrent.Futures;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A view of a registry for one kind of {@link Origin}. It tags new registrations with that origin,
 * and only lists and removes registrations of that kind. It is internal, so applications always
 * register with {@link Origin#JAVA}. Thread-safe.
 */
public record OriginRegistry(ManagedRegistry registry, Origin.Kind kind) {
  /** Applies a {@linkplain ManagedRegistry#change change} for an origin without a name. */
  public <T> CompletableFuture<T> change(Function<? super RegistryDraft, T> change) {
    return change("", change);
  }

  /** Applies a {@linkplain ManagedRegistry#change change} for the origin with this name. */
  public <T> CompletableFuture<T> change(String name, Function<? super RegistryDraft, T> change) {
    Origin origin = new Origin(kind, name);
    return registry.change(draft -> change.apply(((Draft) draft).from(origin)));
  }

  /**
   * Like {@link #change(String, Function)}, for a client that may register only some services. The
   * change fails with an {@link IllegalArgumentException} if that client would hold more of the
   * registry's memory than it leaves free.
   */
  public <T> CompletableFuture<T> changeWithinShare(
      String name, Function<? super RegistryDraft, T> change) {
    return change(
        name,
        draft -> {
          T result = change.apply(draft);
          ((Draft) draft).requireFairShares();
          return result;
        });
  }

  /** Returns a service of any origin by its ID. */
  public Optional<RegisteredService> service(String id) {
    return registry.service(id);
  }

  /** Returns whether the origin with this name has registered the service. */
  public boolean owns(String name, RegisteredService service) {
    return ((LocalService) service).origin().equals(new Origin(kind, name));
  }

  private boolean owns(Optional<RegisteredService> service) {
    return service.filter(one -> ((LocalService) one).origin().kind() == kind).isPresent();
  }

  /** Registers a service without checks, for an origin without a name. */
  public CompletableFuture<Void> register(ServiceInstance instance) {
    return change(
        draft -> {
          draft.register(instance, List.of());
          return null;
        });
  }

  /** Returns the instances with this kind of origin, in the order of their first registration. */
  public List<ServiceInstance> instances() {
    return registry.registrations().stream()
        .filter(instance -> owns(registry.service(instance.id())))
        .toList();
  }

  /** Removes a service, unless another kind of origin has taken its ID in the meantime. */
  public CompletableFuture<Boolean> deregister(String id) {
    return registry.change(draft -> owns(draft.service(id)) && draft.deregister(id));
  }

  /** Removes services restored from a previous run. Starts no thread if there are none. */
  public CompletableFuture<Void> deregisterRestored() {
    return instances().isEmpty() ? Futures.DONE : deregisterAll();
  }

  /**
   * Removes all services with this kind of origin, including those whose registration is still
   * under way.
   */
  public CompletableFuture<Void> deregisterAll() {
    return registry.change(
        draft -> {
          for (RegisteredService service : draft.services()) {
            if (owns(Optional.of(service))) {
              draft.deregister(service.key());
            }
          }
          return null;
        });
  }
}
