package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Ports;
import io.paceline.testing.Randomized;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;

/**
 * Runs three nodes on real sockets, registering and deregistering services while one node
 * repeatedly crashes and restarts without its data directory.
 */
final class CatalogRestartsTest {
  private static final int RESTARTS = 5;

  private final List<GossipNode> running = new ArrayList<>();

  /**
   * For each node, the instance IDs that it has registered since it last started and has not
   * deregistered.
   */
  private final List<TreeSet<String>> wanted =
      List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());

  @AfterEach
  void close() {
    running.forEach(GossipNode::abort);
  }

  private static GossipNode start(int index, int port) throws IOException {
    return DefaultGossipNode.start(GossipConfig.local("n" + index).bind("127.0.0.1", port).build());
  }

  /**
   * Joins the cluster through node 0. If the first attempt fails, the node retries until the seed
   * responds.
   */
  private void join(int index) {
    running.get(index).join(List.of("127.0.0.1:" + running.get(0).address().getPort()));
  }

  @Randomized(budgetSeconds = 10)
  void restarts_without_a_data_directory_under_load_leave_no_zombie_and_lose_nothing(long seed)
      throws IOException {
    for (int i = 0; i < 3; i++) {
      running.add(start(i, Ports.free()));
    }
    join(1);
    join(2);
    Random random = new Random(seed);
    for (int round = 0; round < RESTARTS; round++) {
      load(random, 0, 1, 2);
      restart(2);
      load(random, 0, 1, 2);
      awaitAgreement(round);
    }
  }

  private void restart(int index) throws IOException {
    GossipNode old = running.get(index);
    int port = old.address().getPort();
    // Simulate a crash by stopping without leaving the cluster.
    old.abort();
    wanted.get(index).clear();
    running.set(index, start(index, port));
    join(index);
  }

  /** Makes several concurrent registration changes on each of the given nodes. */
  private void load(Random random, int... nodes) {
    List<CompletableFuture<?>> changes = new ArrayList<>();
    for (int node : nodes) {
      TreeSet<String> own = wanted.get(node);
      for (int i = 0; i < 10; i++) {
        String id = "s" + random.nextInt(20);
        if (own.contains(id) && random.nextBoolean()) {
          own.remove(id);
          changes.add(running.get(node).registry().deregister(id));
        } else {
          own.add(id);
          ServiceInstance web =
              ServiceInstance.builder("web").id(id).port(1 + random.nextInt(60_000)).build();
          changes.add(running.get(node).registry().registerAsync(web));
        }
      }
    }
    changes.forEach(CompletableFuture::join);
  }

  private void awaitAgreement(int round) {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      for (String id : wanted.get(i)) {
        expected.add("n" + i + "/" + id + ":" + port(i, id));
      }
    }
    for (GossipNode node : running) {
      await("restart " + round + ", at " + node.name())
          .pollInterval(Duration.ofMillis(10))
          .untilAsserted(() -> assertThat(shown(node)).isEqualTo(expected));
    }
  }

  private int port(int index, String id) {
    return running.get(index).registry().registrations().stream()
        .filter(instance -> instance.id().equals(id))
        .findFirst()
        .orElseThrow()
        .port();
  }

  private static List<String> shown(GossipNode node) {
    return node.catalog().lookupRegistered("web").entries().stream()
        .map(ServiceEntry::instance)
        .map(i -> i.node().orElseThrow() + "/" + i.id() + ":" + i.port())
        .toList();
  }
}
