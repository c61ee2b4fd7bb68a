package io.paceline.catalog.internal.registry;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.concurrent.Futures;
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
  /** Applies a {@linkplain ManagedRegistry#change change} on behalf of an unnamed origin. */
  public <T> CompletableFuture<T> change(Function<? super RegistryTransaction, T> change) {
    return change("", change);
  }

  /** Applies a {@linkplain ManagedRegistry#change change} on behalf of the named origin. */
  public <T> CompletableFuture<T> change(
      String name, Function<? super RegistryTransaction, T> change) {
    Origin origin = new Origin(kind, name);
    return registry.change(
        transaction -> change.apply(((DefaultRegistryTransaction) transaction).from(origin)));
  }

  /**
   * Like {@link #change(String, Function)}, but enforces a memory quota for a client with limited
   * permissions. The change fails with {@link IllegalArgumentException} if the client's usage would
   * exceed the registry's remaining free memory.
   */
  public <T> CompletableFuture<T> changeWithinShare(
      String name, Function<? super RegistryTransaction, T> change) {
    return change(
        name,
        transaction -> {
          T result = change.apply(transaction);
          ((DefaultRegistryTransaction) transaction).requireTenantQuotas();
          return result;
        });
  }

  /** Returns the service with the given ID, regardless of its origin. */
  public Optional<RegisteredService> service(String id) {
    return registry.service(id);
  }

  /**
   * Returns the service that an unnamed origin has registered since startup with exactly this
   * description, if there is one. Its checks are not compared.
   */
  public Optional<RegisteredService> registeredAs(ServiceInstance described) {
    Origin origin = new Origin(kind, "");
    return service(described.id())
        .filter(service -> ((DefaultRegisteredService) service).isRegisteredAs(origin, described));
  }

  private boolean owns(Optional<RegisteredService> service) {
    return service
        .filter(registered -> ((DefaultRegisteredService) registered).origin().kind() == kind)
        .isPresent();
  }

  /** Registers a service with no checks on behalf of an unnamed origin. */
  public CompletableFuture<Void> register(ServiceInstance instance) {
    return change(
        transaction -> {
          transaction.register(instance, List.of());
          return null;
        });
  }

  /**
   * Returns the instances registered by this kind of origin, in the order they were first
   * registered.
   */
  public List<ServiceInstance> instances() {
    return registry.registrations().stream()
        .filter(instance -> owns(registry.service(instance.id())))
        .toList();
  }

  /**
   * Removes a service, unless its ID has since been re-registered by a different kind of origin.
   */
  public CompletableFuture<Boolean> deregister(String id) {
    return registry.change(
        transaction -> owns(transaction.service(id)) && transaction.deregister(id));
  }

  /**
   * Removes services restored from a previous run. If there are none, returns without starting the
   * registry thread.
   */
  public CompletableFuture<Void> deregisterRestored() {
    return instances().isEmpty() ? Futures.DONE : deregisterAll();
  }

  /** Removes all services registered by this kind of origin, including pending registrations. */
  public CompletableFuture<Void> deregisterAll() {
    return registry.change(
        transaction -> {
          for (RegisteredService service : transaction.services()) {
            if (owns(Optional.of(service))) {
              transaction.deregister(service.key());
            }
          }
          return null;
        });
  }
}
