package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import io.paceline.testing.Randomized;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/** Tests convergence after random operations on a lossy network. */
class CatalogConvergenceTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  /** The expected final state on every node: the owners' latest registrations. */
  private final Map<String, Map<String, Integer>> wanted = new LinkedHashMap<>();

  @Randomized(rounds = 2, budgetSeconds = 4)
  @Promise("R4")
  void replicas_converge_on_a_lossy_network(long seed) {
    VirtualCatalogs cluster = new VirtualCatalogs(seed);
    cluster.loss = 0.3;
    cluster.repeats = 0.2;
    cluster.startMany(8);
    for (int step = 0; step < 150; step++) {
      change(cluster, anyOf(cluster));
      cluster.runFor(Duration.ofMillis(cluster.random.nextInt(100)));
    }
    settle(cluster);
  }

  @Randomized(rounds = 2, budgetSeconds = 4)
  void restarts_with_and_without_a_data_directory_leave_neither_zombies_nor_losses(long seed) {
    VirtualCatalogs cluster = new VirtualCatalogs(seed);
    cluster.loss = 0.2;
    cluster.startMany(6);
    for (int step = 0; step < 120; step++) {
      change(cluster, anyOf(cluster));
      if (cluster.random.nextInt(6) == 0) {
        restart(cluster, anyOf(cluster));
      }
      cluster.runFor(Duration.ofMillis(cluster.random.nextInt(300)));
    }
    settle(cluster);
  }

  @Randomized(rounds = 2, budgetSeconds = 4)
  void replicas_converge_after_false_failures_and_partitions(long seed) {
    VirtualCatalogs cluster = new VirtualCatalogs(seed);
    cluster.loss = 0.1;
    cluster.startMany(6);
    for (int step = 0; step < 100; step++) {
      change(cluster, anyOf(cluster));
      Node about = anyOf(cluster);
      Node at = anyOf(cluster);
      if (at != about) {
        switch (cluster.random.nextInt(3)) {
          case 0 -> at.catalog.onMemberDown(cluster.now(), about.name);
          case 1 -> cluster.notifyUp(at, about, cluster.random.nextBoolean());
          default -> {}
        }
      }
      cluster.runFor(Duration.ofMillis(cluster.random.nextInt(300)));
    }
    cluster.running().forEach(cluster::announce);
    settle(cluster);
  }

  @Randomized(rounds = 2, budgetSeconds = 4)
  @Promise("R2")
  void purging_tombstones_resurrects_no_record(long seed) {
    VirtualCatalogs cluster = new VirtualCatalogs(seed);
    cluster.loss = 0.2;
    cluster.startMany(5);
    for (int round = 0; round < 6; round++) {
      Node isolated = anyOf(cluster);
      cluster
          .others(n -> n != isolated)
          .forEach(n -> n.catalog.onMemberDown(cluster.now(), isolated.name));
      cluster
          .others(n -> n != isolated)
          .forEach(n -> isolated.catalog.onMemberDown(cluster.now(), n.name));
      for (int step = 0; step < 40; step++) {
        change(cluster, anyOf(cluster));
        cluster.runFor(Duration.ofMillis(cluster.random.nextInt(50)));
      }
      cluster.runFor(LocalLog.TOMBSTONE_KEEP.plusSeconds(30));
      cluster.announce(isolated);
      cluster.runFor(Duration.ofSeconds(cluster.random.nextInt(20)));
    }
    settle(cluster);
    cluster.running().forEach(n -> assertThat(n.records()).as("seed %s", seed).isEqualTo(live()));
  }

  private void change(VirtualCatalogs cluster, Node node) {
    Random random = cluster.random;
    Map<String, Integer> own = wanted.computeIfAbsent(node.name, n -> new LinkedHashMap<>());
    String id = "s" + random.nextInt(8);
    if (random.nextInt(3) == 0) {
      assertThat(node.deregister(id)).isEqualTo(own.remove(id) != null);
    } else {
      int port = random.nextInt(60_000);
      own.put(id, port);
      node.register(service(node, id, port));
    }
  }

  private static ServiceInstance service(Node node, String id, int port) {
    return InstanceBuilder.of("svc-" + port % 3).node(node.name).id(id).port(port).build();
  }

  /** Restarts a node under the same name. Its services are lost unless it registers them again. */
  private void restart(VirtualCatalogs cluster, Node node) {
    cluster.kill(node);
    long epochKept = cluster.random.nextBoolean() || node.epochs.isEmpty() ? 0 : last(node.epochs);
    if (cluster.random.nextBoolean()) {
      cluster.notifyDown(node.name);
      cluster.runFor(Duration.ofMillis(cluster.random.nextInt(2_000)));
    }
    wanted.remove(node.name);
    Node again = cluster.start(node.name, epochKept);
    cluster.announce(again);
    change(cluster, again);
  }

  private static long last(List<Long> epochs) {
    return epochs.get(epochs.size() - 1);
  }

  private static Node anyOf(VirtualCatalogs cluster) {
    List<Node> running = cluster.running();
    return running.get(cluster.random.nextInt(running.size()));
  }

  /** Waits until all nodes converge to the expected state, and verifies that it is stable. */
  private void settle(VirtualCatalogs cluster) {
    List<String> expected = expected();
    cluster.runUntil(c -> c.running().stream().allMatch(n -> n.visible().equals(expected)), BOUND);
    cluster.runFor(Duration.ofSeconds(30));
    for (Node node : cluster.running()) {
      assertThat(node.visible()).as("seed %s, %s", cluster.seed, node.name).isEqualTo(expected);
    }
  }

  private List<String> expected() {
    TreeSet<String> lines = new TreeSet<>();
    wanted.forEach(
        (node, own) ->
            own.forEach(
                (id, port) -> lines.add("svc-" + port % 3 + "/" + node + "/" + id + ":" + port)));
    return new ArrayList<>(lines);
  }

  private int live() {
    return wanted.values().stream().mapToInt(Map::size).sum();
  }
}
