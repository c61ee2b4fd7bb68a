package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.concurrent.CoalescedTask;
import io.paceline.concurrent.LoggingScheduler;
import io.paceline.concurrent.OwnedThreads;
import io.paceline.kubernetes.RunRecord.Previous;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the annotated pods of one node in a registry (ADR 108).
 *
 * <p>It starts in two steps, so that a member never shows stored instances that may be wrong: call
 * {@link #connect} before the member binds its ports, and {@link #registerIn} before it joins its
 * peers. Thread-safe.
 */
public final class KubernetesPods implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KubernetesPods.class);

  /** A pass follows each change of a pod at once. This one notices time and the registry. */
  private static final long PASS_MILLIS = 1000;

  /**
   * The current state, for metrics.
   *
   * @param registered instances of pods
   * @param invalid pods with an invalid annotation
   * @param refused pods that a rule or a limit keeps out of the registry
   * @param ignored changes of pods beyond the limit of annotated pods, since the start
   * @param failures failed requests for pods and broken watches, since the start
   * @param outOfContact zero while the pods are being followed
   */
  public record Status(
      int registered,
      long invalid,
      long refused,
      long ignored,
      long failures,
      Duration outOfContact) {}

  private record Target(PodReconciler reconciler, Consumer<Set<String>> incomplete) {}

  private final PodsConfig config;
  private final PodTimes times;
  private final RunRecord run;
  private final Previous previous;
  private final ApiServer server;
  private final PodWatch watch;
  private final PodEvents events;
  private final Thread watchThread;
  private final ScheduledExecutorService thread =
      new LoggingScheduler(new OwnedThreads("paceline-pods"));
  private final CoalescedTask passes = new CoalescedTask("pods", this::pass, thread);
  private volatile @Nullable Target target;

  // Confined to that thread.
  private Set<String> storedServices = Set.of();
  private Set<String> announced = Set.of();

  private KubernetesPods(PodsConfig config, PodTimes times, String bootId) {
    this.config = config;
    this.times = times;
    run = new RunRecord(config.dataDirectory(), bootId);
    previous = run.previous(Instant.now());
    server = new ApiServer(config, times);
    watch = new PodWatch(server, times, passes::wake);
    events = new PodEvents(server, times.retry());
    watchThread = OwnedThreads.daemon("paceline-pods-watch", watch);
  }

  /**
   * Begins to follow the pods. It waits for their first list, for at most 10 s, unless the previous
   * run has just been stopped: in a rolling update, the peers would declare a slow member dead.
   */
  public static KubernetesPods connect(PodsConfig config) throws InterruptedIOException {
    return connect(config, PodTimes.DEFAULT, RunRecord.bootId());
  }

  static KubernetesPods connect(PodsConfig config, PodTimes times, String bootId)
      throws InterruptedIOException {
    KubernetesPods pods = new KubernetesPods(config, times, bootId);
    pods.watchThread.start();
    try {
      if (pods.previous != Previous.HANDED_OVER) {
        pods.watch.awaitFirstList();
      }
      return pods;
    } catch (InterruptedException e) {
      pods.close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the list of pods");
    }
  }

  /**
   * Begins to reconcile a registry. Its readers see the first pass when this returns. Call it once.
   *
   * @param incomplete is told the services whose instances may not match the pods. It must not
   *     block, and throws {@link IllegalArgumentException} if they are too many
   */
  public void registerIn(ServiceRegistry registry, Consumer<Set<String>> incomplete) {
    PodReconciler reconciler = new PodReconciler(registry, config::allows, times.retry());
    CompletableFuture.runAsync(
            () -> {
              storedServices = services(reconciler.instances());
              removeUntrusted(reconciler);
              run.running();
              target = new Target(reconciler, incomplete);
              pass();
            },
            thread)
        .join();
    thread.scheduleWithFixedDelay(passes::wake, PASS_MILLIS, PASS_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** A pod that began to terminate while no agent ran may have ended long ago. */
  private void removeUntrusted(PodReconciler reconciler) {
    if (previous == Previous.NONE) {
      reconciler.remove(instance -> true);
    } else if (previous == Previous.INTERRUPTED) {
      Set<String> terminating =
          watch.pods().orElse(List.of()).stream()
              .filter(pod -> pod.terminatesAt().isPresent())
              .map(AnnotatedPod::id)
              .collect(Collectors.toSet());
      reconciler.remove(instance -> terminating.contains(instance.id()));
    }
  }

  private void pass() {
    Target to = target;
    if (to == null) {
      return;
    }
    SortedSet<String> incomplete = new TreeSet<>();
    // Read before the pods, so that no service is called complete with an older list.
    boolean lost = watch.outOfContact().compareTo(times.grace()) > 0;
    Optional<List<AnnotatedPod>> pods = watch.pods();
    if (pods.isPresent()) {
      PodReconciler.Outcome outcome = to.reconciler().reconcile(pods.get());
      events.set(outcome.problems());
      incomplete.addAll(outcome.incomplete());
      storedServices = Set.of();
    }
    if (lost) {
      incomplete.addAll(storedServices);
      incomplete.addAll(services(to.reconciler().instances()));
    }
    if (!incomplete.equals(announced) && !thread.isShutdown()) {
      announce(to.incomplete(), new TreeSet<>(incomplete));
      announced = incomplete;
    }
  }

  /** Names as many as fit. */
  private static void announce(Consumer<Set<String>> listener, NavigableSet<String> services) {
    Set<String> omitted = new TreeSet<>();
    while (true) {
      try {
        listener.accept(Set.copyOf(services));
        break;
      } catch (IllegalArgumentException tooMany) {
        if (services.isEmpty()) {
          throw tooMany;
        }
        omitted.add(services.pollLast());
      }
    }
    if (!omitted.isEmpty()) {
      log.error(
          "could not tell the cluster that pods of {} may be missing: the member's tags are full",
          omitted);
    }
  }

  private static Set<String> services(List<ServiceInstance> instances) {
    return instances.stream().map(ServiceInstance::service).collect(Collectors.toSet());
  }

  /** The current state. */
  public Status status() {
    Target to = target;
    return new Status(
        to == null ? 0 : to.reconciler().instances().size(),
        events.count(PodProblem.INVALID),
        events.count(PodProblem.REFUSED),
        watch.ignored(),
        watch.failures(),
        watch.outOfContact());
  }

  /** Stops following the pods. Their instances stay in the registry, for the next run. */
  @Override
  public synchronized void close() {
    if (thread.isShutdown()) {
      return;
    }
    if (target != null && watch.outOfContact().isZero()) {
      run.handOver(Instant.now());
    }
    watchThread.interrupt();
    thread.shutdownNow();
    passes.close();
    events.close();
    server.close();
  }
}
