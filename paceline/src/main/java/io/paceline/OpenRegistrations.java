package io.paceline;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.catalog.registry.local.ManagedRegistry;
import io.paceline.catalog.registry.local.RegistryDraft;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.validation.Names;
import io.paceline.wiring.ConsulIntegration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registrations that {@link Paceline#register} has returned and that have not ended. It knows
 * which of them owns an ID, so that closing a replaced one does not remove its successor.
 * Thread-safe.
 */
final class OpenRegistrations {
  private static final Logger LOG = LoggerFactory.getLogger(OpenRegistrations.class);

  /** The usual grace period of a server that is told to stop. */
  private static final Duration DRAIN_TIME = Duration.ofSeconds(30);

  private final ManagedRegistry registry;
  private final Supplier<CompletableFuture<Void>> shown;
  private final Optional<ConsulIntegration> consul;

  // Guarded by this. Changes are submitted under the lock, and the registry keeps their order.
  private final Map<String, ServiceRegistration> byId = new HashMap<>();

  /**
   * Creates an empty set. The supplier {@code shown} returns a future that completes when the
   * member's catalog shows what the registry has published.
   */
  OpenRegistrations(
      ManagedRegistry registry,
      Supplier<CompletableFuture<Void>> shown,
      Optional<ConsulIntegration> consul) {
    this.registry = registry;
    this.shown = shown;
    this.consul = consul;
  }

  synchronized ServiceRegistration register(String service, int port) {
    forgetDeregistered();
    ServiceInstance.Builder instance = ServiceInstance.builder(service).port(port);
    for (ServiceRegistration open : byId.values()) {
      if (open.instance().equals(instance.id(open.id()).build())) {
        return register(open.instance(), List.of());
      }
    }
    return register(instance.id(freeId(service)).build(), List.of());
  }

  synchronized ServiceRegistration register(ServiceInstance instance, List<HealthCheck> checks) {
    forgetDeregistered();
    await(registry.register(instance, checks).thenCompose(published -> shown.get()));
    ServiceRegistration registration = new ServiceRegistration(this, instance);
    ServiceRegistration replaced = byId.put(instance.id(), registration);
    boolean hasDefaultId = instance.id().equals(instance.service());
    if (replaced != null && hasDefaultId && replaced.instance().port() != instance.port()) {
      LOG.warn(
          "the instance of {} at port {} replaced the one at port {}; to keep both, give each an"
              + " ID",
          instance.service(),
          instance.port(),
          replaced.instance().port());
    }
    return registration;
  }

  /**
   * Forgets the registrations whose instances are gone. An application may deregister an instance
   * by its ID, and never close its registration.
   */
  private void forgetDeregistered() {
    byId.keySet().removeIf(id -> registry.service(id).isEmpty());
  }

  /**
   * Returns an unused ID. IDs are numbered instead of derived from the port, so that after a
   * restart on other ports, the new instances replace those that a crash has left in Consul.
   */
  private String freeId(String service) {
    String id = service;
    for (int number = 2; isTaken(id, service); number++) {
      id = service + "-" + number;
    }
    return id;
  }

  /**
   * Returns whether an ID is in use, ignoring case, because Consul cannot hold two IDs that differ
   * only in case.
   */
  private boolean isTaken(String id, String service) {
    return byId.containsKey(id)
        || belongsToAnother(id, service)
        || registry.registrations().stream()
            .anyMatch(other -> Names.equal(other.id(), id) && !other.id().equals(id));
  }

  private boolean belongsToAnother(String id, String service) {
    return registry
        .service(id)
        .filter(it -> !Names.equal(it.instance().service(), service))
        .isPresent();
  }

  CompletableFuture<Void> acceptedByConsul(ServiceRegistration registration) {
    return consul
        .orElseThrow(() -> new IllegalStateException("Consul is not configured"))
        .accepted(registration.id());
  }

  /** Returns the error that currently keeps this member from writing to Consul, if there is one. */
  Optional<String> consulProblem() {
    return consul.flatMap(ConsulIntegration::registration).flatMap(own -> own.state().problem());
  }

  Acknowledgements drain(ServiceRegistration registration) {
    Instant until = Instant.now().plus(DRAIN_TIME);
    UnaryOperator<ServiceInstance> draining = old -> old.toBuilder().drainingUntil(until).build();
    try { // without the lock, so that several instances drain at once
      return await(changeIfOpen(registration, draft -> draft.update(registration.id(), draining)))
          ? await(registry.acknowledged())
          : Acknowledgements.NONE;
    } catch (IllegalArgumentException | IllegalStateException notDrained) {
      // The catalog has no room for the drain, or the member is closed.
      return Acknowledgements.NONE;
    }
  }

  void close(ServiceRegistration registration) {
    drain(registration);
    synchronized (this) {
      try {
        await(
            changeIfOpen(registration, draft -> draft.deregister(registration.id()))
                .thenCompose(removed -> shown.get()));
      } catch (IllegalStateException closed) {
        // The instance has ended with its member.
      }
      byId.remove(registration.id(), registration);
    }
  }

  /**
   * Applies a change unless the registration has ended, and returns whether it did. The instance
   * may also have been removed, or have lost its ID to another owner, through the registry.
   */
  private synchronized CompletableFuture<Boolean> changeIfOpen(
      ServiceRegistration registration, Consumer<RegistryDraft> change) {
    if (!registration.equals(byId.get(registration.id()))) {
      return CompletableFuture.completedFuture(false);
    }
    return registry.change(
        draft -> {
          boolean isRegistered = draft.predecessor(registration.instance()).isPresent();
          if (isRegistered) {
            change.accept(draft);
          }
          return isRegistered;
        });
  }

  private static <T> T await(CompletableFuture<T> change) {
    try {
      return change.join();
    } catch (CompletionException e) {
      Throwable cause = Futures.unwrap(e);
      if (cause instanceof IOException failure) {
        throw new UncheckedIOException(failure);
      }
      throw cause instanceof RuntimeException failure ? failure : e;
    }
  }
}
