package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.NodePlaceholder;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests external nodes, which are registered by a member and do not gossip themselves. */
class ExternalNodesTest {
  private static final Duration SETTLED = Duration.ofSeconds(30);

  private final VirtualCatalogs cluster = new VirtualCatalogs(11);

  @BeforeEach
  void start() {
    cluster.startMany(4);
    cluster.runFor(SETTLED);
  }

  private Node node(String name) {
    return cluster.node(name);
  }

  private static ServiceInstance db(String node, String id, int port) {
    NodeEntry entry =
        NodeEntry.builder(node, "10.0.0." + port, "dc1")
            .meta(Map.of("rack", "r1"))
            .taggedAddresses(Map.of("wan", "::1"))
            .build();
    return ServiceInstance.builder("db").id(id).port(port).externalNode(entry).build();
  }

  @Test
  void an_external_node_is_shown_everywhere_while_it_has_a_service() {
    node("n1").register(db("rds", "rds/db", 1));
    node("n1").register(db("rds", "rds/db2", 2));
    cluster.runFor(SETTLED);
    for (Node each : cluster.running()) {
      assertThat(each.visible()).containsExactly("db/rds/rds/db:1", "db/rds/rds/db2:2");
      assertThat(each.snapshot().node("rds")).isEqualTo(db("rds", "rds/db", 1).externalNode());
    }
    node("n1").deregister("rds/db");
    cluster.runFor(SETTLED);
    cluster.running().forEach(n -> assertThat(n.snapshot().node("rds")).isPresent());
    node("n1").deregister("rds/db2");
    cluster.runFor(SETTLED);
    cluster.running().forEach(n -> assertThat(n.snapshot().node("rds")).isEmpty());
  }

  @Test
  @Promise("R5")
  void an_external_node_is_removed_with_the_member_that_registered_it() {
    node("n1").register(db("rds", "rds/db", 1));
    cluster.runFor(SETTLED);
    cluster.notifyDown("n1");
    assertThat(node("n2").visible()).isEmpty();
    assertThat(node("n2").snapshot().node("rds")).isEmpty();
  }

  @Test
  void the_first_member_by_name_wins_if_two_register_the_same_service() {
    node("n3").register(db("rds", "rds/db", 3));
    node("n2").register(db("rds", "rds/db", 2));
    cluster.runFor(SETTLED);
    cluster.running().forEach(n -> assertThat(n.visible()).containsExactly("db/rds/rds/db:2"));
    node("n3").register(db("rds", "rds/db", 4));
    cluster.runFor(SETTLED);
    cluster.running().forEach(n -> assertThat(n.visible()).containsExactly("db/rds/rds/db:2"));
    node("n2").deregister("rds/db");
    cluster.runFor(SETTLED);
    cluster.running().forEach(n -> assertThat(n.visible()).containsExactly("db/rds/rds/db:4"));
  }

  @Test
  void a_service_that_moves_to_another_node_leaves_the_first() {
    node("n1").register(db("old", "db", 1));
    cluster.runFor(SETTLED);
    node("n1").register(db("new", "db", 1));
    cluster.runFor(SETTLED);
    for (Node each : cluster.running()) {
      assertThat(each.visible()).containsExactly("db/new/db:1");
      assertThat(each.snapshot().node("old")).isEmpty();
    }
  }

  @Test
  void names_of_external_nodes_that_differ_only_in_case_are_one_node() {
    node("n3").register(db("RDS", "db", 3));
    node("n2").register(db("rds", "db", 2));
    cluster.runFor(SETTLED);
    for (Node each : cluster.running()) {
      assertThat(each.visible()).containsExactly("db/rds/db:2");
      assertThat(each.snapshot().node("RDS").map(NodeEntry::address)).contains("10.0.0.2");
    }

    node("n2").deregister("db");
    cluster.runFor(SETTLED);
    for (Node each : cluster.running()) {
      assertThat(each.visible()).containsExactly("db/RDS/db:3");
      assertThat(each.snapshot().node("rds").map(NodeEntry::address)).contains("10.0.0.3");
    }
  }

  @Test
  void an_external_node_with_the_name_of_a_member_in_another_case_is_hidden() {
    Optional<NodeEntry> member = node("n2").snapshot().node("n3");
    node("n1").register(db("N3", "N3/db", 1));
    cluster.runFor(SETTLED);

    assertThat(node("n2").visible()).isEmpty();
    assertThat(node("n2").snapshot().node("n3")).isEqualTo(member);

    node("n2").catalog.onMemberDown(cluster.now(), "n3");
    assertThat(node("n2").visible()).containsExactly("db/N3/N3/db:1");
  }

  @Test
  void an_external_node_with_the_name_of_a_member_is_hidden() {
    Optional<NodeEntry> member = node("n2").snapshot().node("n3");
    node("n1").register(db("n3", "n3/db", 1));
    cluster.runFor(SETTLED);
    assertThat(node("n2").visible()).isEmpty();
    assertThat(node("n2").snapshot().node("n3")).isEqualTo(member);
    node("n2").catalog.onMemberDown(cluster.now(), "n3");
    assertThat(node("n2").visible()).containsExactly("db/n3/n3/db:1");
    assertThat(node("n2").snapshot().node("n3").orElseThrow().address()).isEqualTo("10.0.0.1");
    cluster.notifyUp(node("n2"), node("n3"), false);
    assertThat(node("n2").visible()).isEmpty();
    assertThat(node("n2").snapshot().node("n3")).isEqualTo(member);
  }

  @Test
  void a_node_record_shows_the_node_with_its_checks_and_no_service() {
    CheckReport ping = CheckReport.builder("ping", HealthStatus.WARNING).build();
    node("n1")
        .register(
            InstanceBuilder.from(
                    NodePlaceholder.of(db("rds", "db", 1).externalNode().orElseThrow()))
                .putCheckReport(ping)
                .build());
    cluster.runFor(SETTLED);
    for (Node each : cluster.running()) {
      assertThat(each.visible()).isEmpty();
      assertThat(each.snapshot().node("rds").orElseThrow().checks()).containsExactly(ping);
    }
    node("n1").deregister(NodePlaceholder.id("rds"));
    cluster.runFor(SETTLED);
    cluster.running().forEach(n -> assertThat(n.snapshot().node("rds")).isEmpty());
  }

  @Test
  void checks_of_a_member_without_services_reach_its_peers() {
    CheckReport disk = CheckReport.builder("disk", HealthStatus.CRITICAL).build();
    node("n1").register(NodePlaceholder.ofMember(List.of(disk)).orElseThrow());
    cluster.runFor(SETTLED);
    cluster.notifyUp(node("n2"), node("n1"), true);
    for (Node each : cluster.running()) {
      assertThat(each.visible()).isEmpty();
      assertThat(each.snapshot().node("n1").orElseThrow().checks()).containsExactly(disk);
    }

    node("n3").catalog.onMemberDown(cluster.now(), "n1");
    assertThat(node("n3").snapshot().node("n1")).isEmpty();

    node("n1").deregister(NodePlaceholder.MEMBER_ID);
    cluster.runFor(SETTLED);
    assertThat(node("n2").snapshot().node("n1").orElseThrow().checks()).isEmpty();
  }
}
