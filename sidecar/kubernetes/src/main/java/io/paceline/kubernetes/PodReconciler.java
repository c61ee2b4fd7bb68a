package io.paceline.kubernetes;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.OriginRegistry;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.registry.RegistryDraft;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.ratelimit.TokenBucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the pod instances in a registry with a pod list. Each pass compares the list with the
 * registry itself, so it also repairs instances that were restored from disk or changed over HTTP.
 * A pass blocks until readers see its changes. Not thread-safe.
 */
final class PodReconciler {
  private static final Logger log = LoggerFactory.getLogger(PodReconciler.class);
  private static final long CHANGE_SECONDS_MAX = 10;

  /**
   * The result of a reconciliation pass.
   *
   * @param incomplete the services whose instances are out of sync with their pods
   * @param openGates the fully registered pods whose readiness gate is still pending
   */
  record Outcome(Set<PodProblem> problems, Set<String> incomplete, Set<Pod> openGates) {}

  private record Refusal(PodService service, String message, long retryAtNanos) {}

  private final OriginRegistry registry;
  private final ServiceCatalog catalog;
  private final BiPredicate<String, String> allows;
  private final Duration retry;
  private final TokenBucket errorLogs = TokenBucket.onePer(Duration.ofMinutes(1));
  private final Map<String, Refusal> refusals = new HashMap<>();

  /** Creates a reconciler. {@code allows} decides whether a namespace may register a service. */
  PodReconciler(
      ManagedRegistry registry,
      ServiceCatalog catalog,
      BiPredicate<String, String> allows,
      Duration retry) {
    this.catalog = catalog;
    this.registry = new OriginRegistry(registry, Origin.Kind.POD);
    this.allows = allows;
    this.retry = retry;
  }

  /** Returns the pod instances in the registry. Thread-safe. */
  List<ServiceInstance> instances() {
    return registry.instances();
  }

  /**
   * Deregisters the matching pod instances. Returns the service names of any that could not be
   * deregistered.
   */
  Set<String> remove(Predicate<ServiceInstance> unwanted) {
    Map<ServiceInstance, CompletableFuture<?>> changes = new LinkedHashMap<>();
    instances().stream()
        .filter(unwanted)
        .forEach(instance -> changes.put(instance, registry.deregister(instance.id())));
    Set<String> failed = new HashSet<>();
    changes.forEach(
        (instance, change) ->
            failure(instance.id(), change).ifPresent(cause -> failed.add(instance.service())));
    return failed;
  }

  Outcome reconcile(List<PodService> services) {
    Set<PodProblem> problems = new HashSet<>();
    Set<String> wanted = new HashSet<>();
    Set<String> incomplete = new HashSet<>();
    Map<PodService, ServiceInstance> changed = new LinkedHashMap<>();
    long now = System.nanoTime();
    refusals
        .values()
        .removeIf(old -> now - old.retryAtNanos() >= 0 || !services.contains(old.service()));
    for (PodService service : services) {
      problems.addAll(service.problems());
      try {
        Optional<ServiceInstance> present = own(service, registry.service(service.id()));
        Optional<ServiceInstance> instance = derive(service, present);
        if (instance.isPresent() && !refusals.containsKey(service.id())) {
          requireAllowed(service.pod(), instance.get());
          wanted.add(service.id());
          if (!instance.equals(present)) {
            changed.put(service, instance.get());
          }
        }
      } catch (IllegalArgumentException e) {
        problems.add(refused(service, String.valueOf(e.getMessage())));
      }
    }
    // Deregister before registering, both to free up capacity and because new pods may be reusing
    // the old addresses.
    incomplete.addAll(remove(instance -> !wanted.contains(instance.id())));
    incomplete.addAll(register(changed));
    // If an update was rejected, remove the old instance, which may still report the pod as ready.
    incomplete.addAll(remove(instance -> refusals.containsKey(instance.id())));
    for (Refusal refusal : refusals.values()) {
      problems.add(refused(refusal.service(), refusal.message()));
      refusal.service().described().map(ServiceInstance::service).ifPresent(incomplete::add);
    }
    return new Outcome(problems, incomplete, openGates(services));
  }

  private Set<Pod> openGates(List<PodService> services) {
    Set<Pod> open = new HashSet<>();
    services.stream().filter(PodService::gated).forEach(service -> open.add(service.pod()));
    services.stream()
        .filter(service -> own(service, registry.service(service.id())).isEmpty())
        .forEach(unregistered -> open.remove(unregistered.pod()));
    return open;
  }

  private static PodProblem refused(PodService service, String message) {
    return new PodProblem(service.pod(), PodProblem.REFUSED, message);
  }

  private void requireAllowed(Pod pod, ServiceInstance instance) {
    if (!allows.test(pod.namespace(), instance.service())) {
      throw new IllegalArgumentException(
          "the agent does not allow namespace %s to register the service %s; see --kubernetes-allow"
              .formatted(pod.namespace(), instance.service()));
    }
  }

  /**
   * Registers each instance separately, so that one rejection does not affect the others. Returns
   * the services that failed.
   */
  private List<String> register(Map<PodService, ServiceInstance> changed) {
    Map<PodService, CompletableFuture<?>> changes = new HashMap<>();
    for (PodService service : changed.keySet()) {
      String uid = service.pod().uid();
      changes.put(service, registry.changeWithinShare(uid, draft -> put(draft, service)));
    }
    List<String> failed = new ArrayList<>();
    changed.forEach(
        (service, instance) -> {
          Optional<Throwable> failure =
              failure(service.id(), changes.getOrDefault(service, Futures.DONE));
          failure.ifPresent(cause -> failed.add(instance.service()));
          if (failure.orElse(null) instanceof IllegalArgumentException limit) {
            long retryAt = System.nanoTime() + retry.toNanos();
            refusals.put(
                service.id(), new Refusal(service, String.valueOf(limit.getMessage()), retryAt));
          }
        });
    return failed;
  }

  /** Registers an instance, rebuilding it inside the update so a concurrent drain is not lost. */
  private boolean put(RegistryDraft draft, PodService service) {
    Optional<ServiceInstance> instance = derive(service, own(service, draft.service(service.id())));
    instance.ifPresent(
        wanted ->
            draft.register(
                wanted,
                draft.predecessor(wanted).map(RegisteredService::checks).orElse(List.of())));
    return instance.isPresent();
  }

  private Optional<ServiceInstance> derive(PodService service, Optional<ServiceInstance> own) {
    return service.instance(own.or(() -> service.inheritedFrom(catalog)));
  }

  private Optional<ServiceInstance> own(PodService service, Optional<RegisteredService> present) {
    return present
        .filter(one -> registry.owns(service.pod().uid(), one))
        .map(RegisteredService::instance);
  }

  private Optional<Throwable> failure(String id, CompletableFuture<?> change) {
    try {
      change.get(CHANGE_SECONDS_MAX, TimeUnit.SECONDS);
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of(e);
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      if (errorLogs.tryTake(System.nanoTime())) {
        log.error("could not change the instance {}; retrying: {}", id, cause.toString());
      }
      return Optional.of(cause);
    }
  }
}
