package io.paceline.gossip.interop;

import static io.paceline.gossip.interop.MixedCluster.awaitStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.LoopbackNodes;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.message.SerfMessage.UserEventMessage;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.swim.SuspicionEvent;
import io.paceline.gossip.internal.wire.SerfCodec;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests membership between Paceline nodes and real {@code serf} agents. */
@Timeout(300)
@Interop
final class SerfInteropTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder; // holds the agent logs, which are kept after a failure

  private MixedCluster cluster(RealProgram serf) {
    return new MixedCluster(serf, folder);
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void paceline_joins_serf_and_is_shown_alive_with_its_tags(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent", "-tag", "role=db");
      DefaultGossipNode node =
          cluster.node("node", config -> config.tag("role", "web").tag("dc", "dc1"));

      assertThat(node.join(List.of(agent.seed())).join()).isEqualTo(1);
      // The catalog must become ready even though Serf agents have no catalog to sync from.
      assertThat(node.catalog().ready()).succeedsWithin(Duration.ofSeconds(20));

      agent.awaitStatus("node", "alive");
      SerfAgent.Row row = agent.member("node").orElseThrow();
      assertThat(row.tags()).containsEntry("role", "web").containsEntry("dc", "dc1");
      assertThat(row.address()).isEqualTo(MixedCluster.seed(node));
      awaitStatus(node, "agent", MemberStatus.ALIVE);
      Member seen = node.member("agent").orElseThrow();
      assertThat(seen.tags()).containsEntry("role", "db");
      assertThat(PeerAddress.of(seen.address())).hasToString(agent.seed());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void serf_joins_paceline(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      DefaultGossipNode node = cluster.node("node", config -> config.tag("role", "web"));
      SerfAgent agent = cluster.agent("agent", "-tag", "role=db");

      agent.join(MixedCluster.seed(node));

      agent.awaitStatus("node", "alive");
      assertThat(agent.member("node").orElseThrow().tags()).containsEntry("role", "web");
      awaitStatus(node, "agent", MemberStatus.ALIVE);
      assertThat(node.member("agent").orElseThrow().tags()).containsEntry("role", "db");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void a_killed_serf_agent_is_marked_failed(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode node = cluster.node("node");
      node.join(List.of(agent.seed())).join();
      awaitStatus(node, "agent", MemberStatus.ALIVE);

      agent.kill();

      awaitStatus(node, "agent", MemberStatus.FAILED);
    }
  }

  /**
   * The node finds out which process now owns the seed's address by sending a push/pull with an
   * empty member list.
   */
  @ParameterizedTest
  @EnumSource(names = "SERF")
  void the_successor_of_a_killed_seed_is_joined_under_its_new_name(RealProgram serf)
      throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent seed = cluster.agent("seed");
      DefaultGossipNode node = cluster.node("node", config -> config.join(seed.seed()));
      awaitStatus(node, "seed", MemberStatus.ALIVE);
      seed.kill();
      awaitStatus(node, "seed", MemberStatus.FAILED);

      cluster.agentAt(seed.ip(), "successor").awaitStatus("node", "alive");
      awaitStatus(node, "successor", MemberStatus.ALIVE);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void serf_marks_a_node_failed_that_stops_without_leaving(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode node = cluster.node("node");
      node.join(List.of(agent.seed())).join();
      agent.awaitStatus("node", "alive");

      node.abort();

      agent.awaitStatus("node", "failed");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void serf_marks_a_killed_jvm_failed_that_its_watchers_report(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode one = cluster.node("one", config -> config.agent(true).join(agent.seed()));
      DefaultGossipNode two = cluster.node("two", config -> config.agent(true).join(agent.seed()));
      NodeProcess node = cluster.process("node", agent.seed());
      agent.awaitStatus("node", "alive");
      assertThat(agent.member("node").orElseThrow().tags()).containsEntry("kind", "process");
      LoopbackNodes.awaitWatches(one, 1);
      LoopbackNodes.awaitWatches(two, 1);
      awaitStatus(one, "two", MemberStatus.ALIVE);

      node.kill();

      agent.awaitStatus("node", "failed");
      assertThat(one.suspicionHistory("node").join())
          .extracting(SuspicionEvent::kind)
          .contains(SuspicionEvent.Kind.CRASHED);
      assertThat(agent.logLines())
          .noneMatch(line -> line.contains("[ERR]") && line.contains("decode"));
      assertThat(agent.member("one").orElseThrow().status()).isEqualTo("alive");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void a_graceful_leave_is_shown_left_in_both_implementations(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent stays = cluster.agent("stays");
      SerfAgent leaves = cluster.agent("leaves");
      leaves.join(stays.seed());
      DefaultGossipNode node = cluster.node("node");
      DefaultGossipNode leaving = cluster.node("leaving");
      node.join(List.of(stays.seed())).join();
      leaving.join(List.of(stays.seed())).join();
      leaves.awaitStatus("leaving", "alive");
      awaitStatus(leaving, "leaves", MemberStatus.ALIVE);
      awaitStatus(node, "leaves", MemberStatus.ALIVE);
      awaitStatus(
          // If the broadcast was missed, the next push/pull delivers the update.
          node, "leaving", MemberStatus.ALIVE);

      leaves.leave();
      awaitStatus(node, "leaves", MemberStatus.LEFT);

      leaving.leave().orTimeout(60, TimeUnit.SECONDS).join();
      leaving.abort();
      stays.awaitStatus("leaving", "left");
      awaitStatus(node, "leaving", MemberStatus.LEFT);
    }
  }

  /** One agent and one node are killed, while a second agent and a second node leave gracefully. */
  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void three_agents_and_three_nodes_agree_on_failed_and_left_members(RealProgram serf)
      throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent stays = cluster.agent("agent-1");
      SerfAgent killed = cluster.agent("agent-2");
      SerfAgent leaves = cluster.agent("agent-3");
      DefaultGossipNode nodeStays = cluster.node("node-1");
      DefaultGossipNode nodeKilled = cluster.node("node-2");
      DefaultGossipNode nodeLeaves = cluster.node("node-3");
      killed.join(stays.seed());
      leaves.join(stays.seed());
      for (DefaultGossipNode node : List.of(nodeStays, nodeKilled, nodeLeaves)) {
        node.join(List.of(stays.seed())).join();
      }
      awaitAll(stays, nodeStays, "alive");
      awaitAll(killed, nodeKilled, "alive");

      // Leave before killing any members, because Serf agents waste their retransmissions on dead
      // members.
      leaves.leave();
      expect(stays, nodeStays, "agent-3", "left");

      killed.kill();
      nodeKilled.abort();
      expect(stays, nodeStays, "agent-2", "failed");
      expect(stays, nodeStays, "node-2", "failed");

      nodeLeaves.leave().orTimeout(60, TimeUnit.SECONDS).join();
      nodeLeaves.abort();
      expect(stays, nodeStays, "node-3", "left");

      expect(stays, nodeStays, "agent-1", "alive");
      expect(stays, nodeStays, "node-1", "alive");
    }
  }

  private static void awaitAll(SerfAgent agent, DefaultGossipNode node, String status) {
    for (int i = 1; i <= 3; i++) {
      expect(agent, node, "agent-" + i, status);
      expect(agent, node, "node-" + i, status);
    }
  }

  private static void expect(
      SerfAgent agent, DefaultGossipNode node, String member, String status) {
    agent.awaitStatus(member, status);
    awaitStatus(node, member, MemberStatus.valueOf(status.toUpperCase(java.util.Locale.ROOT)));
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void with_a_shared_key_they_are_one_cluster_and_without_it_they_are_not(RealProgram serf)
      throws Exception {
    byte[] key = "thirty-two bytes, shared by all!".getBytes(StandardCharsets.US_ASCII);
    String base64 = Base64.getEncoder().encodeToString(key);
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent", "-encrypt=" + base64);
      SerfAgent second = cluster.agent("second", "-encrypt=" + base64);
      second.join(agent.seed());
      DefaultGossipNode node = cluster.node("node", config -> config.key(key).tag("role", "web"));
      DefaultGossipNode open = cluster.node("open");

      assertThat(node.join(List.of(agent.seed())).join()).isEqualTo(1);
      assertThat(open.join(List.of(agent.seed()))).failsWithin(TIMEOUT);

      agent.awaitStatus("node", "alive");
      second.awaitStatus("node", "alive");
      assertThat(agent.member("node").orElseThrow().tags()).containsEntry("role", "web");
      awaitStatus(node, "second", MemberStatus.ALIVE);
      assertThat(agent.member("open")).isEmpty();

      second.kill();
      awaitStatus(node, "second", MemberStatus.FAILED);
      node.leave().orTimeout(60, TimeUnit.SECONDS).join();
      agent.awaitStatus("node", "left");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void user_events_go_both_ways(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode node = cluster.node("node");
      node.join(List.of(agent.seed())).join();
      agent.awaitStatus("node", "alive");
      BlockingQueue<UserEvent> events = new LinkedBlockingQueue<>();
      node.onEvent(events::add);

      agent.fireEvent("deploy", "1.2.3");

      UserEvent received = events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(received).isNotNull();
      assertThat(received.name()).isEqualTo("deploy");
      assertThat(received.payload()).isEqualTo(Bytes.utf8("1.2.3"));

      node.fireEvent("rollback", Bytes.utf8("1.2.2")).join();

      await().until(() -> agent.logLines().stream().anyMatch(line -> line.contains("rollback")));
    }
  }

  /** A member without peers gossips nothing, so the event can only arrive by push/pull. */
  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void an_agent_reads_an_event_that_has_an_age(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode node = cluster.node("node");
      node.fireEvent("rollback", Bytes.EMPTY).join();

      node.join(List.of(agent.seed())).join();

      await().until(() -> agent.logLines().stream().anyMatch(line -> line.contains("rollback")));
    }
  }

  /** The payload is a valid Serf message, which the agent would act on if it were sent as it is. */
  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void an_agent_discards_a_message_whatever_its_payload(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent");
      DefaultGossipNode node = cluster.node("node");
      node.join(List.of(agent.seed())).join();
      awaitStatus(node, "agent", MemberStatus.ALIVE);

      node.send("agent", SerfCodec.encode(new UserEventMessage(9, "smuggled", Bytes.EMPTY, false)))
          .join();

      await().until(() -> !agent.warningsAbout("unknown type: 193").isEmpty());
      assertThat(agent.logLines()).noneMatch(line -> line.contains("smuggled"));
      agent.awaitStatus("node", "alive");
    }
  }

  /** The burst is longer than the 512 Lamport ticks for which an agent accepts events. */
  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void agents_receive_every_event_of_a_burst(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      List<SerfAgent> agents = List.of(cluster.agent("first"), cluster.agent("second"));
      DefaultGossipNode node = cluster.node("node");
      node.join(agents.stream().map(SerfAgent::seed).toList()).join();
      awaitStatus(node, "first", MemberStatus.ALIVE);
      awaitStatus(node, "second", MemberStatus.ALIVE);

      IntStream.range(0, 1_000)
          .mapToObj(i -> node.fireEvent("evict", Bytes.utf8("key-" + i)))
          .toList()
          .forEach(CompletableFuture::join);

      for (SerfAgent agent : agents) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(
                            agent.logLines().stream()
                                .filter(line -> line.contains("user-event: evict"))
                                .count())
                        .isEqualTo(1_000));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void changed_tags_are_seen_in_both_implementations(RealProgram serf) throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent agent = cluster.agent("agent", "-tag", "role=db");
      DefaultGossipNode node = cluster.node("node", config -> config.tag("role", "web"));
      node.join(List.of(agent.seed())).join();
      agent.awaitStatus("node", "alive");

      node.setTags(Map.of("role", "cache")).join();
      agent.setTag("role", "queue");

      await().until(() -> "cache".equals(agent.member("node").orElseThrow().tags().get("role")));
      await().until(() -> "queue".equals(node.member("agent").orElseThrow().tags().get("role")));
    }
  }

  /**
   * The agent loses its own conflict vote and exits. If the node also gave up the name, neither
   * process would survive.
   */
  @ParameterizedTest
  @EnumSource(names = {"SERF", "SERF_OLD"})
  void a_node_keeps_its_name_against_a_lone_agent_because_that_exits(RealProgram serf)
      throws Exception {
    try (MixedCluster cluster = cluster(serf)) {
      SerfAgent first = cluster.agent("twin");
      DefaultGossipNode second = cluster.node("twin", config -> config.join(first.seed()));

      await().until(() -> !first.isRunning());

      assertThat(second.nameLost()).isNotDone();
    }
  }
}
