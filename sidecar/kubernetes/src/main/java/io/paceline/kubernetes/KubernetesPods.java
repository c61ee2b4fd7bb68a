package io.paceline.kubernetes;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.LoggingScheduler;
import io.paceline.common.internal.concurrent.OwnedThreads;
import io.paceline.gossip.internal.embedded.DefaultGossipNode;
import io.paceline.kubernetes.PodFacts.Listing;
import io.paceline.kubernetes.PodFacts.Node;
import io.paceline.kubernetes.PodFacts.Phase;
import io.paceline.kubernetes.PodFacts.Takeover;
import io.paceline.kubernetes.PodPlan.Exit;
import io.paceline.kubernetes.PodPlan.State;
import io.paceline.kubernetes.RunRecord.Previous;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member's registry in sync with the annotated pods on a Kubernetes node (ADR 16).
 *
 * <p>Each agent registers the pods on its own node, so they are hidden when gossip detects that the
 * node has failed. However, pods keep running when their agent is replaced, is killed, fails to
 * start or cannot reach the API server. All of these cases are handled the same way (ADR 17). Each
 * agent lists the nodes it serves in a tag. If no agent serves a node, another agent {@linkplain
 * NodeAgents stands in} and registers the node's pods for as long as {@linkplain Kubelet its
 * kubelet is running}. An agent keeps a node's instances registered until the responsible agent has
 * taken over. If it cannot keep them up to date in the meantime, it marks their services as
 * incomplete. Each reconciliation pass collects the {@link PodFacts} and applies the plan that
 * {@link PodPlanner} derives from them.
 *
 * <p>To avoid publishing stale persisted instances, startup has two steps: call {@link #connect}
 * before the member binds its ports, and {@link #registerIn} before it joins the cluster.
 * Thread-safe.
 */
public final class KubernetesPods implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(KubernetesPods.class);

  /** The periodic reconciliation interval. Pod and member changes trigger a pass immediately. */
  private static final long PASS_MILLIS = 1000;

  /**
   * The current state, for metrics.
   *
   * @param registered the number of registered pod instances
   * @param invalid the number of pods with an invalid annotation
   * @param refused the number of pods rejected by a rule or limit
   * @param ignored the number of pod updates ignored since startup because of the annotated pod
   *     limit
   * @param failures the number of failed pod requests and broken watches since startup
   * @param outOfContact how long the API server has been unreachable; zero while the watch is up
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

  private final PodsConfig config;
  private final String cluster;
  private final PodTimes times;
  private final RunRecord run;
  private final Previous previous;
  private final ApiServer server;
  private final FollowedNode own;
  private final Kubelet kubelets;
  private final OwnKubelet kubelet;
  private final PodPlanner planner;
  private final Map<String, StandIn> standIns = new ConcurrentHashMap<>();
  private final PodReports reports;
  private final ScheduledExecutorService thread =
      new LoggingScheduler(new OwnedThreads("paceline-pods"));
  private final CoalescedTask passes = new CoalescedTask("pods", this::pass, thread);
  private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
  private volatile @Nullable Target target;
  private volatile boolean stopping;
  private volatile boolean nodeShutdown;
  private volatile State state = State.atStartup(Set.of()); // written by a single thread

  private KubernetesPods(PodsConfig config, PodTimes times, Kubelet kubelets, String bootId)
      throws IOException {
    this.config = config;
    this.times = times;
    this.kubelets = kubelets;
    planner = new PodPlanner(config::allows, times.overlap());
    cluster = config.cluster();
    run = new RunRecord(config.dataDirectory(), bootId);
    previous = run.previous(Instant.now());
    server = new ApiServer(config, times);
    own = new FollowedNode(config.node(), server, times, passes::wake);
    kubelet = new OwnKubelet(own::address, kubelets::runsAt, times.retry());
    reports = new PodReports(server, times.retry());
  }

  /**
   * Starts watching pods and waits up to 10 s for the first pod list. The wait is skipped if the
   * agent is restarting right after a graceful shutdown, as in a rolling update, because peers
   * would declare it dead if it started too slowly.
   */
  public static KubernetesPods connect(PodsConfig config) throws IOException {
    return connect(config, PodTimes.DEFAULT, Kubelet.DEFAULT, RunRecord.bootId());
  }

  static KubernetesPods connect(PodsConfig config, PodTimes times, Kubelet kubelets, String bootId)
      throws IOException {
    KubernetesPods pods = new KubernetesPods(config, times, kubelets, bootId);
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
   * Starts reconciling the member's registry, and returns once the result of the first pass is
   * visible to readers. Must be called only once.
   */
  public void registerIn(DefaultGossipNode member) {
    PodReconciler reconciler =
        new PodReconciler(member.registry(), member.catalog(), config::allows, times.retry());
    CompletableFuture<Void> joined = member.catalog().ready();
    CompletableFuture.runAsync(
            () -> {
              state = State.atStartup(services(reconciler.instances()));
              removeUntrusted(reconciler);
              run.running();
              target = new Target(member, reconciler, new PodTags(member), joined);
              pass();
            },
            thread)
        .join();
    joined.thenRun(passes::wake);
    member.onSerfMembership(event -> passes.wake());
    thread.scheduleWithFixedDelay(passes::wake, PASS_MILLIS, PASS_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Removes restored instances whose pods may have exited while the agent was down. */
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
    PodFacts facts = observe(to);
    PodPlan plan = planner.plan(state, facts);
    updateStandIns(plan, facts.agents(), to);
    updateRegistry(plan, to);
    state = plan.next();
    kubelet.probeIfDue();
    if (plan.exit() == Exit.NOW
        || (plan.exit() == Exit.WHEN_EMPTY && to.reconciler().instances().isEmpty())) {
      handedOver.complete(null);
    }
  }

  private PodFacts observe(Target to) {
    NodeAgents agents = new NodeAgents(cluster, to.member().serfMembers());
    Node ownNode = observe(own, !nodeShutdown, /* deleted= */ false, agents, to);
    List<Node> others =
        standIns.values().stream()
            .map(one -> observe(one.node, one.isRunning(), one.isDeleted(), agents, to))
            .toList();
    Set<String> registered =
        Stream.concat(Stream.of(ownNode), others.stream())
            .flatMap(node -> node.services().stream().map(PodService::id))
            .filter(id -> to.member().registry().service(id).isPresent())
            .collect(Collectors.toSet());
    return new PodFacts(
        System.nanoTime(), phase(), to.joined().isDone(), agents, ownNode, others, registered);
  }

  private Node observe(
      FollowedNode node, boolean running, boolean deleted, NodeAgents agents, Target to) {
    // Check whether the list is current before reading it, so that a service is never marked as
    // complete based on a stale list.
    Listing listing = node.listing();
    List<PodService> services = node.services();
    Takeover takeover = Takeover.NONE;
    if (agents.isHandedOver(node.name, own.name)) {
      boolean copied =
          services.stream()
              .flatMap(service -> to.member().registry().service(service.id()).stream())
              .allMatch(registered -> hasCopy(to.member(), registered.instance()));
      takeover = copied ? Takeover.COPIED : Takeover.ANNOUNCED;
    }
    return new Node(node.name, running, deleted, listing, takeover, services);
  }

  private Phase phase() {
    if (!stopping) {
      return Phase.RUNNING;
    }
    return handedOver.isDone() ? Phase.EXITING : Phase.HANDING_OVER;
  }

  private void updateStandIns(PodPlan plan, NodeAgents agents, Target to) {
    for (String failed : plan.forceLeave()) {
      log.info("{} has left, because its node was deleted from Kubernetes", failed);
      Futures.logFailure(to.member().forceLeave(failed, false));
    }
    for (String node : List.copyOf(standIns.keySet())) {
      if (!plan.standIns().keep().contains(node)) {
        log.info("no longer standing in for the agent of {}", node);
        Objects.requireNonNull(standIns.remove(node)).close();
      }
    }
    for (String node : plan.standIns().start()) {
      if (!thread.isShutdown()) {
        log.info("standing in for the agent of {}, which is unavailable", node);
        standIns.put(node, new StandIn(node, server, kubelets, times, passes::wake));
      }
    }
    standIns.forEach((node, one) -> one.copyOnce(agents.suspectOn(node), to.member().catalog()));
  }

  private void updateRegistry(PodPlan plan, Target to) {
    Set<String> incomplete = new TreeSet<>(plan.incomplete());
    if (plan.inherit()) {
      to.reconciler().remove(stored -> hasCopy(to.member(), stored));
    }
    if (plan.wanted().isPresent()) {
      PodReconciler.Outcome outcome = to.reconciler().reconcile(plan.wanted().get());
      reports.set(outcome.problems(), outcome.openGates());
      incomplete.addAll(outcome.incomplete());
    }
    if (plan.stale()) {
      incomplete.addAll(services(to.reconciler().instances()));
    }
    if (!thread.isShutdown()) {
      to.tags().set(NodeAgents.tag(cluster, own.name, plan.served()), incomplete);
    }
  }

  private static boolean hasCopy(DefaultGossipNode member, ServiceInstance instance) {
    return member.catalog().lookupRegistered(instance.service()).entries().stream()
        .anyMatch(
            entry ->
                entry.instance().id().equals(instance.id())
                    && Origin.Kind.POD.marks(entry.instance())
                    && !entry.node().name().equals(member.name()));
  }

  private static Set<String> services(List<ServiceInstance> instances) {
    return instances.stream().map(ServiceInstance::service).collect(Collectors.toSet());
  }

  /** Returns whether the agent has listed and registered its node's pods since startup. */
  public boolean hasServed() {
    return state.hasServed();
  }

  /**
   * Hands the pods over to other agents before shutdown, blocking for a few seconds at most.
   * Services that are not taken over are marked as incomplete until the agent restarts.
   *
   * @return false if the kubelet has stopped, which means that the node is shutting down and its
   *     pods are deregistered
   */
  public boolean handOver() {
    stopping = true;
    ScheduledFuture<?> faster =
        thread.scheduleWithFixedDelay(passes::wake, 0, PASS_MILLIS / 10, TimeUnit.MILLISECONDS);
    detectNodeShutdown();
    handedOver.completeOnTimeout(null, times.handOver().toMillis(), TimeUnit.MILLISECONDS).join();
    faster.cancel(false);
    detectNodeShutdown();
    CompletableFuture.runAsync(this::pass, thread).join();
    return !nodeShutdown;
  }

  private void detectNodeShutdown() {
    if (!nodeShutdown && kubelet.hasEnded()) {
      nodeShutdown = true;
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

  /** Stops watching pods. Their instances stay in the registry, so that they survive a restart. */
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
