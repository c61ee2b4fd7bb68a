package io.paceline.gossip.interop;

import static io.paceline.gossip.interop.RepeatedQueries.concat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Subscription;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.testing.Interop;
import io.paceline.testing.RealProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests operator commands with {@code serf} and with a {@link io.paceline.gossip.GossipNode}, in
 * one encrypted cluster of two agents and a node. Each command is run from both sides.
 */
@ParameterizedClass
@EnumSource(names = {"SERF", "SERF_OLD"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// Tests that kill members run last, because dead members use up retransmissions.
@TestMethodOrder(OrderAnnotation.class)
@Timeout(300)
@SuppressWarnings("NullAway.Init") // fields are initialized in start()
@Interop
final class SerfOperationsInteropTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final byte[] KEY = "sixteen bytes ok".getBytes(StandardCharsets.US_ASCII);
  private static final String KEY_TEXT = Base64.getEncoder().encodeToString(KEY);
  private static final Set<String> ALL = Set.of("agent", "other", "node");

  // Only start() uses the value, but a parameterized class must declare its parameter.
  @SuppressWarnings("UnusedVariable")
  @Parameter
  private RealProgram serf;

  private Path folder;
  private MixedCluster cluster;
  private SerfAgent agent;
  private SerfAgent other;
  private DefaultGossipNode node;
  private RepeatedQueries queries;

  @BeforeParameterizedClassInvocation
  void start(RealProgram serf) throws IOException {
    folder = Files.createTempDirectory("paceline-interop-" + serf);
    cluster = new MixedCluster(serf, folder);
    agent = agent("agent", "-tag", "role=db");
    other = agent("other", "-tag", "role=web");
    other.join(agent.seed());
    node = node("node");
    queries = new RepeatedQueries(agent, TIMEOUT);
    for (SerfAgent seenBy : List.of(agent, other)) {
      seenBy.awaitStatus("node", "alive");
    }
    MixedCluster.awaitStatus(node, "other", MemberStatus.ALIVE);
  }

  private SerfAgent agent(String name, String... options) throws IOException {
    return cluster.agent(
        name,
        concat(
            options,
            "-encrypt=" + KEY_TEXT,
            "-event-handler=query:who=printf %s \"$SERF_SELF_NAME:$(cat)\"",
            "-event-handler=user:deploy=echo \"$(cat)\" >> " + eventsOf(name)));
  }

  /** Starts a node that keeps trying to join until the seed responds. */
  private DefaultGossipNode node(String name) throws IOException {
    return cluster.node(name, config -> config.key(KEY).tag("role", "web").join(other.seed()));
  }

  private Path eventsOf(String name) {
    return folder.resolve(name + ".events");
  }

  @AfterParameterizedClassInvocation
  void end() {
    cluster.close();
  }

  // ---- queries ----

  @Test
  void serf_query_is_acknowledged_but_not_answered_by_paceline() {
    queries.ask(ALL, Set.of("agent", "other"));
  }

  @Test
  void serf_query_with_filters_is_left_to_the_agents() {
    queries.ask(Set.of("other"), Set.of("other"), "-tag", "role=^w.b$");
    queries.ask(Set.of("other"), Set.of("other"), "-node=other", "-relay-factor=2");
  }

  @Test
  void serf_reachability_finds_paceline() {
    await().until(() -> agent.run("reachability").exitCode() == 0);
  }

  // ---- events ----

  @Test
  void every_event_is_delivered_in_both_directions() throws Exception {
    BlockingQueue<UserEvent> received = new LinkedBlockingQueue<>();
    Subscription listening = node.onEvent(received::add);
    for (int i = 1; i <= 4; i++) {
      agent.runSuccessfully("event", "-coalesce=true", "fold", "v" + i);
    }
    for (int i = 1; i <= 4; i++) {
      Predicate<UserEvent> expected = isFold("v" + i);
      await().until(() -> received.stream().anyMatch(expected));
    }
    listening.close();

    for (int i = 1; i <= 4; i++) {
      node.fireEvent("deploy", Bytes.utf8("v" + i)).join();
    }
    for (String name : List.of("agent", "other")) {
      await().until(() -> linesOf(eventsOf(name)).containsAll(List.of("v1", "v2", "v3", "v4")));
    }
  }

  private static Predicate<UserEvent> isFold(String payload) {
    return event -> event.name().equals("fold") && event.payload().equals(Bytes.utf8(payload));
  }

  private static List<String> linesOf(Path file) throws IOException {
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  // ---- keys ----

  @Test
  void keys_are_rotated_from_both_implementations_under_one_cluster() throws IOException {
    byte[] second = "sixteen bytes 02".getBytes(StandardCharsets.US_ASCII);
    String secondText = Base64.getEncoder().encodeToString(second);

    keys("-install=" + secondText, "");
    KeyringReport listed = untilAllRespond(() -> node.listKeys());
    assertThat(listed.keyCounts()).containsEntry(KEY_TEXT, 3).containsEntry(secondText, 3);
    assertThat(listed.primaryKeyCounts()).containsOnlyKeys(KEY_TEXT);

    untilAllRespond(() -> node.useKey(second));
    SerfAgent.Output refused = agent.run("keys", "-remove=" + secondText);
    assertThat(refused.exitCode()).as("the key that encrypts stays").isEqualTo(1);
    keys("-remove=" + KEY_TEXT, "");
    assertThat(keys("-list", Pattern.quote(secondText) + " +\\[3/3]")).doesNotContain(KEY_TEXT);

    untilAllRespond(() -> node.installKey(KEY));
    keys("-list", Pattern.quote(KEY_TEXT) + " +\\[3/3]");
    keys("-use=" + KEY_TEXT, "");
    untilAllRespond(() -> node.removeKey(second));
    assertThat(untilAllRespond(() -> node.listKeys()).keyCounts()).containsOnlyKeys(KEY_TEXT);
  }

  /**
   * Runs a key operation until it succeeds with the expected output. Key operations are sent as
   * queries and are safe to retry.
   */
  private String keys(String operation, String expected) {
    Pattern pattern = Pattern.compile(expected);
    return await()
        .until(
            () -> agent.run("keys", operation),
            output -> output.exitCode() == 0 && pattern.matcher(output.text()).find())
        .text();
  }

  private static KeyringReport untilAllRespond(
      Supplier<CompletableFuture<KeyringReport>> operation) {
    return await().until(() -> operation.get().join(), KeyringReport::isComplete);
  }

  // ---- coordinates ----

  @Test
  void round_trips_are_estimated_in_both_implementations() throws IOException {
    await().until(() -> node.rtt("agent", "other").join().isPresent());
    assertThat(node.rtt("node", "agent").join().orElseThrow()).isPositive();
    await()
        .until(() -> agent.run("rtt", "node", "other").text().contains("Estimated node <-> other"));
    assertThat(node.coordinates().join()).containsOnlyKeys("agent", "other", "node");
  }

  // ---- members ----

  @Test
  @Order(Integer.MAX_VALUE)
  void failed_members_are_force_left_and_pruned_from_both_implementations() throws IOException {
    SerfAgent first = agent("first");
    SerfAgent second = agent("second");
    for (SerfAgent victim : List.of(first, second)) {
      victim.join(agent.seed());
      MixedCluster.awaitStatus(node, victim.name(), MemberStatus.ALIVE);
    }
    first.kill();
    second.kill();
    for (SerfAgent victim : List.of(first, second)) {
      MixedCluster.awaitStatus(node, victim.name(), MemberStatus.FAILED);
      agent.awaitStatus(victim.name(), "failed");
    }

    agent.runSuccessfully("force-leave", "first");
    MixedCluster.awaitStatus(node, "first", MemberStatus.LEFT);
    node.forceLeave("second", false).join();
    agent.awaitStatus("second", "left");

    // Retry until the prune takes effect. A lost prune message is never recovered, and agents waste
    // retransmissions on dead members.
    await()
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> {
              node.forceLeave("first", true).join();
              return agent.member("first").isEmpty();
            });
    await()
        .until(
            () -> {
              agent.runSuccessfully("force-leave", "-prune", "second");
              return node.serfMember("second").isEmpty();
            });
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void the_later_member_loses_a_name_conflict_in_both_implementations() throws IOException {
    DefaultGossipNode twin = node("agent");
    assertThat(twin.nameLost()).succeedsWithin(TIMEOUT);
    assertThat(agent.isRunning()).isTrue();

    SerfAgent twinAgent = agent("node");
    twinAgent.run("join", other.seed()); // the agent may exit before the CLI gets a response
    await().until(() -> !twinAgent.isRunning());
    agent.awaitStatus("node", "alive");
    MixedCluster.awaitStatus(node, "agent", MemberStatus.ALIVE);
    assertThat(agent.member("node").orElseThrow().address()).isEqualTo(MixedCluster.seed(node));
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void a_serf_agent_with_a_members_name_in_another_case_joins_but_does_not_take_its_node()
      throws IOException {
    SerfAgent sameName = agent("NODE");
    sameName.join(MixedCluster.seed(node));

    MixedCluster.awaitStatus(node, "NODE", MemberStatus.ALIVE);
    sameName.awaitStatus("node", "alive");
    assertThat(node.catalog().snapshot().node("NODE").map(NodeEntry::name)).contains("node");
    sameName.runSuccessfully("leave");
    MixedCluster.awaitStatus(node, "NODE", MemberStatus.LEFT);
    assertThat(node.catalog().snapshot().node("NODE").map(NodeEntry::name)).contains("node");
  }
}
