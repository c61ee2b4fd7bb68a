package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.snapshot.Origin;
import io.paceline.common.concurrent.CoalescedTask;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.concurrent.LoggingScheduler;
import io.paceline.common.concurrent.OwnedThreads;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.kubernetes.RunRecord.Previous;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the annotated pods of a Kubernetes node in a member's registry (ADR 108).
 *
 * <p>Each agent registers the pods of its own node, so gossip hides them when the node fails. But
 * pods outlive their agent: it is replaced, is killed, cannot start or loses the API server. One
 * rule covers all of these (ADR 131). An agent says in a tag which nodes it serves. While no agent
 * serves a node, another one {@linkplain NodeAgents stands in}, and offers the node's pods for as
 * long as {@linkplain Kubelet its kubelet runs}. An agent keeps the instances that it has until the
 * responsible agent serves their node, and marks their services as incomplete while it cannot keep
 * them current.
 *
 * <p>It starts in two steps, so that a member never shows stored instances that may be wrong: call
 * {@link #connect} before the member binds its ports, and {@link #registerIn} before it joins its
 * peers. Thread-safe.
 */
public final class KubernetesPods implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KubernetesPods.class);

  /** A pass follows each change of a pod or a member at once. This one notices everything else. */
  private static final long PASS_MILLIS = 1000;

  /** Limits the work of an agent that has lost many peers, and the size of its tag. */
  private static final int STAND_INS_MAX = 8;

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

  private record Target(
      DefaultGossipNode member,
      PodReconciler reconciler,
      PodTags tags,
      CompletableFuture<Void> joined) {}

  /** How far this agent is in stopping. */
  private enum Phase {
    RUNNING,
    /** The agent stops, and keeps its pods' instances until another agent has taken them over. */
    HANDING_OVER,
    /** The whole node stops, so nobody will take the pods over. */
    NODE_SHUTDOWN
  }

  private final PodsConfig config;
  private final String cluster;
  private final PodTimes times;
  private final RunRecord run;
  private final Previous previous;
  private final ApiServer server;
  private final FollowedNode own;
  private final OwnKubelet kubelet;
  private final Map<String, StandIn> standIns = new ConcurrentHashMap<>();
  private final PodReports reports;
  private final ScheduledExecutorService thread =
      new LoggingScheduler(new OwnedThreads("paceline-pods"));
  private final CoalescedTask passes = new CoalescedTask("pods", this::pass, thread);
  private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
  private volatile @Nullable Target target;
  private volatile Phase phase = Phase.RUNNING;
  private volatile boolean hasServed;

  // Confined to that thread.
  private Set<String> storedServices = Set.of();

  /** Whether this agent has given up its own node's instances, until it serves the node again. */
  private boolean released;

  private KubernetesPods(PodsConfig config, PodTimes times, String bootId) throws IOException {
    this.config = config;
    this.times = times;
    cluster = config.cluster();
    run = new RunRecord(config.dataDirectory(), bootId);
    previous = run.previous(Instant.now());
    server = new ApiServer(config, times);
    own = new FollowedNode(config.node(), server, times, passes::wake);
    kubelet = new OwnKubelet(own::address, Kubelet::runsAt, times.retry());
    reports = new PodReports(server, times.retry());
  }

  /**
   * Begins to follow the pods. It waits for their first list, for at most 10 s, unless the previous
   * run has just been stopped: in a rolling update, the peers would declare a slow member dead.
   */
  public static KubernetesPods connect(PodsConfig config) throws IOException {
    return connect(config, PodTimes.DEFAULT, RunRecord.bootId());
  }

  static KubernetesPods connect(PodsConfig config, PodTimes times, String bootId)
      throws IOException {
    KubernetesPods pods = new KubernetesPods(config, times, bootId);
    pods.own.start();
    try {
      if (pods.previous != Previous.HANDED_OVER) {
        pods.own.watch.awaitFirstList(times.firstList());
      }
      return pods;
    } catch (InterruptedException e) {
      pods.close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the list of pods");
    }
  }

  /**
   * Begins to reconcile the member's registry. Its readers see the first pass when this returns.
   * Call it once.
   */
  public void registerIn(DefaultGossipNode member) {
    PodReconciler reconciler =
        new PodReconciler(member.registry(), member.catalog(), config::allows, times.retry());
    CompletableFuture<Void> joined = member.catalog().ready();
    CompletableFuture.runAsync(
            () -> {
              storedServices = services(reconciler.instances());
              removeUntrusted(reconciler);
              run.running();
              target = new Target(member, reconciler, new PodTags(member), joined);
              pass();
            },
            thread)
        .join();
    joined.thenRun(passes::wake);
    member.listen(event -> passes.wake());
    thread.scheduleWithFixedDelay(passes::wake, PASS_MILLIS, PASS_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** A pod that began to terminate while no agent ran may have ended long ago. */
  private void removeUntrusted(PodReconciler reconciler) {
    if (previous == Previous.NONE) {
      reconciler.remove(instance -> true);
    } else if (previous == Previous.INTERRUPTED) {
      Set<String> terminating =
          own.services().stream()
              .filter(pod -> pod.terminatesAt().isPresent())
              .map(PodService::id)
              .collect(Collectors.toSet());
      reconciler.remove(instance -> terminating.contains(instance.id()));
    }
  }

  private void pass() {
    Target to = target;
    if (to == null) {
      return;
    }
    NodeAgents agents = new NodeAgents(cluster, to.member().members());
    assignStandIns(to.member(), agents);
    boolean joined = to.joined().isDone();
    boolean current = own.isCurrent();
    boolean stopping = phase != Phase.RUNNING;
    boolean serving = current && joined && !stopping;
    boolean mayRelease = own.mayRelease(!serving && isTakenOver(own, to.member(), agents));
    // An instance that the stand-in has refused must not leave all others frozen at this agent.
    boolean lastChance = handedOver.isDone() && agents.isHandedOver(own.name, own.name);
    released = !serving && (released || mayRelease || lastChance || phase == Phase.NODE_SHUTDOWN);

    // Freshness is read before the pods, so that no service is called complete with an older list.
    Set<String> served = new TreeSet<>(serving ? Set.of(own.name) : Set.of());
    Set<String> incomplete = new TreeSet<>();
    if (released || own.watch.hasList()) {
      List<PodService> wanted = new ArrayList<>(released ? List.of() : own.services());
      for (StandIn standIn : standIns.values()) {
        if (standIn.isRunning()) {
          if (standIn.node.isCurrent()) {
            served.add(standIn.node.name);
          } else {
            incomplete.addAll(standIn.node.serviceNames(config));
          }
          wanted.addAll(standIn.node.services());
        }
      }
      if (!joined) {
        // A new instance waits for the catalog, from which it may inherit a maintenance.
        wanted.removeIf(service -> to.member().registry().service(service.id()).isEmpty());
      }
      if (serving && !hasServed) {
        // A stand-in's instance is newer than the stored one, and is inherited in its place.
        to.reconciler().remove(stored -> hasCopy(to.member(), stored));
      }
      PodReconciler.Outcome outcome = to.reconciler().reconcile(wanted);
      reports.set(outcome.problems(), outcome.openGates());
      incomplete.addAll(outcome.incomplete());
      storedServices = Set.of();
    }
    if (!current || handedOver.isDone()) {
      incomplete.addAll(storedServices);
      incomplete.addAll(services(to.reconciler().instances()));
    }
    if (released && !stopping && !agents.isHandedOver(own.name, own.name)) {
      incomplete.addAll(own.serviceNames(config)); // the stand-in is gone
    }
    if (!thread.isShutdown()) {
      to.tags().set(NodeAgents.tag(cluster, own.name, served), incomplete);
    }

    hasServed = hasServed || serving;
    kubelet.probeIfDue();
    if (stopping && (to.reconciler().instances().isEmpty() || !agents.hasPeerOf(own.name))) {
      handedOver.complete(null);
    }
  }

  /** Begins to stand in for the nodes that are assigned to this agent, and ends it for others. */
  private void assignStandIns(DefaultGossipNode member, NodeAgents agents) {
    List<String> assigned = agents.assignedTo(own.name);
    for (StandIn standIn : List.copyOf(standIns.values())) {
      String node = standIn.node.name;
      if (standIn.isDeleted()) {
        for (String failed : agents.failedOn(node)) {
          log.info("{} has left, because its node was deleted from Kubernetes", failed);
          Futures.logFailure(member.forceLeave(failed, false));
        }
      }
      boolean mayRelease = standIn.node.mayRelease(isTakenOver(standIn.node, member, agents));
      boolean idle = !standIn.isRunning() && !assigned.contains(node);
      if (mayRelease || idle || !agents.contains(node)) {
        endStandIn(node);
      }
    }
    for (String node : assigned) {
      if (!standIns.containsKey(node) && standIns.size() == STAND_INS_MAX) {
        List<String> silent =
            standIns.values().stream()
                .filter(one -> !one.isRunning())
                .map(one -> one.node.name)
                .toList();
        agents.displacedBy(node, silent).ifPresent(this::endStandIn);
      }
      if (!standIns.containsKey(node) && standIns.size() < STAND_INS_MAX && !thread.isShutdown()) {
        log.info("standing in for the agent of {}, which is away", node);
        standIns.put(node, new StandIn(node, server, times, passes::wake));
      }
    }
    standIns.forEach((node, standIn) -> standIn.copyOnce(agents.suspectOn(node), member.catalog()));
  }

  private void endStandIn(String node) {
    log.info("no longer standing in for the agent of {}", node);
    Objects.requireNonNull(standIns.remove(node)).close();
  }

  /**
   * Returns whether another agent serves the node. Its instances may arrive after its tag, so they
   * are compared too, unless this agent's own list is outdated.
   */
  private boolean isTakenOver(FollowedNode node, DefaultGossipNode member, NodeAgents agents) {
    return agents.isHandedOver(node.name, own.name)
        && (!node.isCurrent()
            || node.services().stream()
                .flatMap(service -> member.registry().service(service.id()).stream())
                .allMatch(registered -> hasCopy(member, registered.instance())));
  }

  private static boolean hasCopy(DefaultGossipNode member, ServiceInstance instance) {
    return member.catalog().lookup(instance.service()).entries().stream()
        .anyMatch(
            entry ->
                entry.instance().id().equals(instance.id())
                    && Origin.Kind.POD.marks(entry.instance())
                    && !entry.node().name().equals(member.name()));
  }

  private static Set<String> services(List<ServiceInstance> instances) {
    return instances.stream().map(ServiceInstance::service).collect(Collectors.toSet());
  }

  /** Returns whether the agent has listed and registered the pods of its node since its start. */
  public boolean hasServed() {
    return hasServed;
  }

  /**
   * Hands the pods over to other agents, before this one stops. It blocks until they have taken
   * over, for a few seconds at most. What remains is marked as incomplete, for the next run.
   *
   * @return false if the kubelet has ended. The node is then shutting down, and its pods are
   *     deregistered
   */
  public boolean handOver() {
    phase = Phase.HANDING_OVER;
    ScheduledFuture<?> faster =
        thread.scheduleWithFixedDelay(passes::wake, 0, PASS_MILLIS / 10, TimeUnit.MILLISECONDS);
    detectNodeShutdown();
    handedOver.completeOnTimeout(null, times.handOver().toMillis(), TimeUnit.MILLISECONDS).join();
    faster.cancel(false);
    detectNodeShutdown();
    CompletableFuture.runAsync(this::pass, thread).join();
    return phase == Phase.HANDING_OVER;
  }

  private void detectNodeShutdown() {
    if (phase == Phase.HANDING_OVER && kubelet.hasEnded()) {
      phase = Phase.NODE_SHUTDOWN;
    }
  }

  /** Returns the current state. */
  public Status status() {
    Target to = target;
    return new Status(
        to == null ? 0 : to.reconciler().instances().size(),
        reports.count(PodProblem.INVALID),
        reports.count(PodProblem.REFUSED),
        own.watch.ignored(),
        own.watch.failures(),
        own.watch.outOfContact());
  }

  /** Stops following the pods. Their instances stay in the registry, for the next run. */
  @Override
  public synchronized void close() {
    if (thread.isShutdown()) {
      return;
    }
    if (target != null && own.watch.outOfContact().isZero()) {
      run.handOver(Instant.now());
    }
    own.close();
    thread.shutdownNow();
    standIns.values().forEach(StandIn::close);
    passes.close();
    reports.close();
    server.close();
  }
}
