package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.local.OriginRegistry;
import io.paceline.catalog.registry.RegisteredService;
import io.paceline.catalog.registry.RegistryDraft;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.concurrent.Futures;
import io.paceline.ratelimit.TokenBucket;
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
 * Changes a registry until its instances of pods match a list of pods. Each pass compares with the
 * registry itself, so it also repairs what was restored from disk or changed over HTTP. A pass
 * blocks until readers see its changes. Not thread-safe.
 */
final class PodReconciler {
  private static final Logger log = LoggerFactory.getLogger(PodReconciler.class);
  private static final long CHANGE_SECONDS_MAX = 10;

  /**
   * The result of a pass.
   *
   * @param incomplete the services whose instances do not match their pods
   */
  record Outcome(Set<PodProblem> problems, Set<String> incomplete) {}

  private record Refusal(AnnotatedPod pod, String message, long retryAtNanos) {}

  private final OriginRegistry registry;
  private final BiPredicate<String, String> allows;
  private final Duration retry;
  private final TokenBucket errorLogs = TokenBucket.onePer(Duration.ofMinutes(1));
  private final Map<String, Refusal> refusals = new HashMap<>();

  /** {@code allows} says whether a namespace may register a service. */
  PodReconciler(ServiceRegistry registry, BiPredicate<String, String> allows, Duration retry) {
    this.registry = new OriginRegistry(registry, Origin.Kind.POD);
    this.allows = allows;
    this.retry = retry;
  }

  /** The registry's instances of pods. Any thread may call it. */
  List<ServiceInstance> instances() {
    return registry.instances();
  }

  /** Deregisters instances of pods; returns the services for which that failed. */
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

  Outcome reconcile(List<AnnotatedPod> pods) {
    Set<PodProblem> problems = new HashSet<>();
    Set<String> wanted = new HashSet<>();
    Set<String> incomplete = new HashSet<>();
    Map<AnnotatedPod, ServiceInstance> changed = new LinkedHashMap<>();
    long now = System.nanoTime();
    refusals.values().removeIf(old -> now - old.retryAtNanos() >= 0 || !pods.contains(old.pod()));
    for (AnnotatedPod pod : pods) {
      pod.invalid().ifPresent(why -> problems.add(PodProblem.of(pod, PodProblem.INVALID, why)));
      try {
        Optional<ServiceInstance> present = own(pod, registry.service(pod.id()));
        Optional<ServiceInstance> instance = pod.instance(present);
        if (instance.isPresent() && !refusals.containsKey(pod.id())) {
          requireAllowed(pod, instance.get());
          wanted.add(pod.id());
          if (!instance.equals(present)) {
            changed.put(pod, instance.get());
          }
        }
      } catch (IllegalArgumentException e) {
        problems.add(PodProblem.of(pod, PodProblem.REFUSED, String.valueOf(e.getMessage())));
      }
    }
    // Removals first: they make room, and their addresses may be those of the new pods.
    incomplete.addAll(remove(instance -> !wanted.contains(instance.id())));
    incomplete.addAll(register(changed));
    // A refused change leaves the earlier instance, which may say that the pod is still ready.
    incomplete.addAll(remove(instance -> refusals.containsKey(instance.id())));
    for (Refusal refusal : refusals.values()) {
      problems.add(PodProblem.of(refusal.pod(), PodProblem.REFUSED, refusal.message()));
      refusal.pod().described().map(ServiceInstance::service).ifPresent(incomplete::add);
    }
    return new Outcome(problems, incomplete);
  }

  private void requireAllowed(AnnotatedPod pod, ServiceInstance instance) {
    if (!allows.test(pod.namespace(), instance.service())) {
      throw new IllegalArgumentException(
          "the agent does not allow namespace %s to register the service %s"
              .formatted(pod.namespace(), instance.service()));
    }
  }

  /** One change for each pod, so that a refusal concerns no other. Returns the failed services. */
  private List<String> register(Map<AnnotatedPod, ServiceInstance> changed) {
    Map<AnnotatedPod, CompletableFuture<?>> changes = new HashMap<>();
    changed
        .keySet()
        .forEach(pod -> changes.put(pod, registry.change(pod.uid(), draft -> put(draft, pod))));
    List<String> failed = new ArrayList<>();
    changed.forEach(
        (pod, instance) -> {
          Optional<Throwable> failure = failure(pod.id(), changes.getOrDefault(pod, Futures.DONE));
          failure.ifPresent(cause -> failed.add(instance.service()));
          if (failure.orElse(null) instanceof IllegalArgumentException limit) {
            long retryAt = System.nanoTime() + retry.toNanos();
            refusals.put(pod.id(), new Refusal(pod, String.valueOf(limit.getMessage()), retryAt));
          }
        });
    return failed;
  }

  /** Derives the instance again within the change, so that a concurrent drain is not undone. */
  private boolean put(RegistryDraft draft, AnnotatedPod pod) {
    Optional<ServiceInstance> instance = pod.instance(own(pod, draft.service(pod.id())));
    instance.ifPresent(
        wanted ->
            draft.register(
                wanted,
                draft.predecessor(wanted).map(RegisteredService::checks).orElse(List.of())));
    return instance.isPresent();
  }

  private Optional<ServiceInstance> own(AnnotatedPod pod, Optional<RegisteredService> present) {
    return present.filter(one -> registry.owns(pod.uid(), one)).map(RegisteredService::instance);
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
