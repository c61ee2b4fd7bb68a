package io.paceline.benchmarks.scale;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.gossip.cluster.Metric;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.simulator.scale.FleetRun;
import io.paceline.simulator.scale.SampleFleet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Runs the {@link FleetRun} rollout scenario over real sockets, with all members in this JVM. */
final class SocketRollout {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final List<DefaultGossipNode> nodes = new ArrayList<>();
  private final Set<String> failed = ConcurrentHashMap.newKeySet();

  private SocketRollout() {}

  static FleetRun.Rollout run(int members) throws IOException, InterruptedException {
    SocketRollout rollout = new SocketRollout();
    try {
      return rollout.measure(members);
    } finally {
      rollout.nodes.forEach(DefaultGossipNode::abort);
    }
  }

  private FleetRun.Rollout measure(int members) throws IOException, InterruptedException {
    int replaced = members / 10;
    for (int i = 0; i < members; i++) {
      bind(i / 2).startGossip();
    }
    List<DefaultGossipNode> old = List.copyOf(nodes.subList(0, replaced));
    old.forEach(this::register);
    await(() -> agree(nodes, old) && sum(nodes, SocketRollout::isQueue) == 0);
    for (int i = 0; i < replaced; i++) {
      bind(replaced + i);
    }
    List<DefaultGossipNode> staying = nodes.subList(replaced, members);
    List<DefaultGossipNode> successors = nodes.subList(members, nodes.size());

    failed.clear();
    long before = sum(staying, SocketRollout::isSentBytes);
    long start = System.nanoTime();
    CompletableFuture<Long> after =
        CompletableFuture.supplyAsync(
            () -> sum(staying, SocketRollout::isSentBytes),
            CompletableFuture.delayedExecutor(FleetRun.WINDOW.toSeconds(), TimeUnit.SECONDS));
    CompletableFuture<Long> stopped =
        CompletableFuture.allOf(
                old.stream()
                    .map(
                        node ->
                            CompletableFuture.runAsync(
                                node::close, task -> new Thread(task).start()))
                    .toArray(CompletableFuture<?>[]::new))
            .thenApply(done -> System.nanoTime());
    successors.forEach(DefaultGossipNode::startGossip);
    successors.forEach(this::register);
    await(() -> stopped.isDone() && agree(nodes.subList(replaced, nodes.size()), successors));
    Duration converged = Duration.ofNanos(System.nanoTime() - start);
    long bytes = (after.join() - before) / staying.size();
    return new FleetRun.Rollout(
        failed.size(),
        Duration.ofNanos(stopped.join() - start),
        converged,
        bytes,
        OptionalLong.empty());
  }

  /**
   * Creates a node with compression disabled, to match the simulator's uncompressed byte counts.
   */
  private DefaultGossipNode bind(int seed) throws IOException {
    GossipConfig.Builder config =
        GossipConfig.lan(SampleFleet.pod(nodes.size()))
            .bind("127.0.0.1", 0)
            .key(new byte[16])
            .compression(false);
    if (!nodes.isEmpty()) {
      config.join("127.0.0.1:" + nodes.get(seed).address().getPort());
    }
    DefaultGossipNode node = DefaultGossipNode.bind(config.build());
    nodes.add(node);
    node.onSerfMembership(
        event -> {
          if (event instanceof SerfMemberEvent.Failed) {
            failed.add(event.member().name());
          }
        });
    return node;
  }

  private void register(DefaultGossipNode node) {
    node.register(SampleFleet.instance(nodes.indexOf(node)).build());
  }

  private static boolean agree(List<DefaultGossipNode> running, List<DefaultGossipNode> owners) {
    List<String> members = running.stream().map(DefaultGossipNode::name).sorted().toList();
    List<String> owning = owners.stream().map(DefaultGossipNode::name).sorted().toList();
    return running.stream()
        .map(node -> node.catalog().snapshot())
        .allMatch(
            view ->
                view.nodes().stream().map(NodeEntry::name).toList().equals(members)
                    && owners(view).equals(owning));
  }

  private static List<String> owners(CatalogSnapshot view) {
    return view.services().stream()
        .flatMap(service -> service.entries().stream())
        .map(entry -> entry.node().name())
        .sorted()
        .toList();
  }

  private static boolean isQueue(Metric metric) {
    return metric.name().equals("paceline.gossip.queued");
  }

  private static boolean isSentBytes(Metric metric) {
    return metric.name().matches("paceline\\.gossip\\..*\\.bytes")
        && metric.tags().containsValue("out");
  }

  private static long sum(List<DefaultGossipNode> members, Predicate<Metric> counted) {
    return members.stream()
        .flatMap(node -> node.metrics().join().stream())
        .filter(counted)
        .mapToLong(Metric::value)
        .sum();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IllegalStateException("the members did not agree within " + TIMEOUT);
      }
      Thread.sleep(250);
    }
  }
}
