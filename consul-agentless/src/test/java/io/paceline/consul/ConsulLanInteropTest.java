package io.paceline.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.paceline.catalog.ServiceInstance;
import io.paceline.consul.embedded.ConsulConnection;
import io.paceline.consul.embedded.NodeRegistration;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.consul.settings.RegistrationConfig;
import io.paceline.consul.settings.RegistrationConfig.PoolMember;
import io.paceline.consul.status.ConsulException;
import io.paceline.gossip.GossipNode;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.cluster.UserEvent;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.testing.Http;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests Paceline nodes that join a real Consul server's LAN pool as clients. The server has an
 * {@code encrypt} key.
 */
@Interop
final class ConsulLanInteropTest {
  private static final byte[] KEY = new byte[32];

  private final List<GossipNode> nodes = new ArrayList<>();
  private ConsulServer consul;

  /**
   * Starts a new pool for each test. Dead members left by earlier tests would make the server
   * consider itself unhealthy and wait for confirmations (Lifeguard), so it would take a minute to
   * detect a crash.
   */
  @BeforeEach
  void startServer() throws IOException {
    consul = ConsulServer.start("-encrypt=" + Base64.getEncoder().encodeToString(KEY));
  }

  @AfterEach
  void stopAll() {
    nodes.forEach(GossipNode::abort);
    consul.close();
  }

  private GossipConfig.Builder config(String name) {
    return GossipConfig.lan(name).bind("127.0.0.1", 0).key(KEY).consulLanPool("dc1");
  }

  private GossipNode joined(GossipConfig.Builder config) throws Exception {
    GossipNode node = DefaultGossipNode.start(config.build());
    nodes.add(node);
    assertThat(node.join(List.of(consul.lan())).get(30, TimeUnit.SECONDS)).isEqualTo(1);
    return node;
  }

  @Test
  void node_is_a_client_of_the_pool_and_a_passing_node_of_the_catalog() throws Exception {
    GossipNode node = joined(config("lan-1").tag("team", "blue"));
    awaitStatus("lan-1", "passing");

    String address = "127.0.0.1:" + node.address().getPort();
    // Columns: Node, Address, Status, Type, Build, Protocol, DC, Partition, Segment
    await()
        .untilAsserted(
            () ->
                assertThat(row("lan-1"))
                    .startsWith("lan-1", address, "alive", "client", "1.14.11", "2", "dc1"));
    JsonObject known =
        LenientJson.object(LenientJson.object(consul.get("catalog", "node", "lan-1")), "Node");
    assertThat(LenientJson.text(known, "ID"))
        .isEqualTo(node.localMember().tags().getOrDefault("id", ""));
    assertThat(LenientJson.text(known, "Address")).isEqualTo("127.0.0.1");
    assertThat(node.member("srv1").orElseThrow().tags()).containsEntry("role", "consul");
    assertThat(node.localMember().tags()).containsEntry("team", "blue");
  }

  @Test
  void crash_is_critical_and_a_restart_passing_again_under_the_same_id() throws Exception {
    int port = Ports.free();
    GossipNode first = joined(config("lan-2").bind("127.0.0.1", port));
    awaitStatus("lan-2", "passing");
    String id = first.localMember().tags().get("id");

    first.abort(); // stops without leaving, like kill -9
    awaitStatus("lan-2", "critical");
    assertThat(row("lan-2")[2]).isEqualTo("failed");

    GossipNode second = joined(config("lan-2").bind("127.0.0.1", port));
    awaitStatus("lan-2", "passing");
    assertThat(second.localMember().tags()).containsEntry("id", id);
  }

  @Test
  void graceful_leave_takes_the_node_out_of_the_catalog() throws Exception {
    GossipNode node = joined(config("lan-3"));
    awaitStatus("lan-3", "passing");

    node.leave().get(30, TimeUnit.SECONDS);
    awaitStatus("lan-3", "none");
    assertThat(consul.get("catalog", "node", "lan-3").isJsonNull()).isTrue();
    assertThat(row("lan-3")[2]).isEqualTo("left");
  }

  @Test
  void servers_take_over_the_node_that_a_member_has_created_before_them() throws Exception {
    GossipNode node = joined(config("lan-early"));
    awaitStatus("lan-early", "passing");
    // Deregister the node to simulate the leader having missed the join.
    Http.put(
        "http://"
            + consul.address().host()
            + ":"
            + consul.address().port()
            + "/v1/catalog/deregister",
        "{\"Node\":\"lan-early\"}");
    RegistrationConfig early =
        RegistrationConfig.builder("lan-early", "127.0.0.1")
            .expectedProcesses(1)
            .lanPoolNode(poolMember(node))
            .build();
    try (ConsulConnection servers =
            ConsulConnection.of(ClientConfig.of(consul.address().toString()));
        NodeRegistration registration = NodeRegistration.start(servers, early)) {

      registration
          .register(ServiceInstance.builder("early").port(80).build())
          .get(30, TimeUnit.SECONDS);
      assertThat(passing("early")).isOne();
    }

    node.leave().get(30, TimeUnit.SECONDS);
    awaitStatus("lan-early", "none");
  }

  @Test
  void services_on_the_members_own_node_follow_its_health_on_the_servers() throws Exception {
    int port = Ports.free();
    GossipNode node = joined(config("lan-7").bind("127.0.0.1", port));
    RegistrationConfig registered =
        RegistrationConfig.builder("lan-7", "127.0.0.1")
            .expectedProcesses(1)
            .lanPoolNode(poolMember(node))
            .build();
    try (ConsulConnection servers =
            ConsulConnection.of(ClientConfig.of(consul.address().toString()));
        NodeRegistration registration = NodeRegistration.start(servers, registered)) {
      registration
          .register(ServiceInstance.builder("pooled").id("p1").port(80).build())
          .get(30, TimeUnit.SECONDS);
      assertThat(passing("pooled")).isEqualTo(1);
      assertThat(LenientJson.array(consul.get("session", "node", "lan-7"))).isEmpty();

      node.abort();
      eventually(() -> passing("pooled") == 0);
      GossipNode back = joined(config("lan-7").bind("127.0.0.1", port));
      eventually(() -> passing("pooled") == 1);
      back.leave().get(30, TimeUnit.SECONDS);
      eventually(() -> consul.get("catalog", "service", "pooled").getAsJsonArray().isEmpty());
    }
  }

  /**
   * Counts the instances that have no critical checks, including checks maintained by the servers.
   */
  private int passing(String service) throws ConsulException {
    int passing = 0;
    for (JsonElement entry : LenientJson.array(consul.get("health", "service", service))) {
      boolean critical = false;
      for (JsonElement check : LenientJson.array(LenientJson.object(entry), "Checks")) {
        critical |= LenientJson.text(LenientJson.object(check), "Status").equals("critical");
      }
      passing += critical ? 0 : 1;
    }
    return passing;
  }

  @Test
  void consul_rotates_the_keys_of_a_node() throws Exception {
    byte[] next = new byte[32];
    next[0] = 1;
    String key = Base64.getEncoder().encodeToString(next);
    String old = Base64.getEncoder().encodeToString(KEY);
    GossipNode node = joined(config("lan-4"));
    awaitStatus("lan-4", "passing");
    for (String step : List.of("-install=" + key, "-use=" + key, "-remove=" + old)) {
      assertThat(consul.run("keyring", step)).doesNotContainIgnoringCase("error");
    }
    assertThat(node.listKeys().get(30, TimeUnit.SECONDS).keyCounts())
        .containsOnly(Map.entry(key, 2));
    await()
        .untilAsserted(() -> assertThat(consul.run("members")).containsPattern("lan-4 .* alive "));
  }

  @Test
  void events_of_consul_arrive() throws Exception {
    List<String> events = new CopyOnWriteArrayList<>();
    GossipNode node = joined(config("lan-5"));
    awaitStatus("lan-5", "passing");
    node.listen(
        new MembershipListener() {
          @Override
          public void onMembership(MembershipEvent event) {}

          @Override
          public void onUserEvent(UserEvent event) {
            events.add(event.name());
          }
        },
        ForkJoinPool.commonPool());
    consul.run("event", "-name=deploy", "now");
    eventually(() -> events.contains("consul:event:deploy"));
  }

  @Test
  void node_of_another_datacenter_is_left_out() throws Exception {
    GossipNode node =
        DefaultGossipNode.start(config("lan-6").consulLanPool("dc2").join(consul.lan()).build());
    nodes.add(node);
    eventually(() -> consul.log().contains("lan-6"));
    assertThat(consul.run("members")).doesNotContain("lan-6");
    assertThat(node.localMember().status()).isEqualTo(MemberStatus.ALIVE);
  }

  private String[] row(String node) throws IOException {
    String all = consul.run("members");
    String line =
        all.lines().filter(l -> l.startsWith(node + " ")).findFirst().orElse(node + " - unknown");
    return line.trim().split("\\s+");
  }

  private void awaitStatus(String node, String status) {
    await(node + " is " + status)
        .pollInterval(Duration.ofMillis(100))
        .until(() -> consul.status(node, "serfHealth").equals(status));
  }

  private static void eventually(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(100)).until(condition);
  }

  private static PoolMember poolMember(GossipNode node) {
    return new PoolMember(
        node.localMember().tags().getOrDefault("id", ""), node.address().getPort());
  }
}
