package io.paceline.gossip.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.replication.CatalogMessage.Fragment;
import io.paceline.gossip.replication.CatalogMessage.FragmentAck;
import io.paceline.gossip.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Large messages to members that streams do not reach. */
class FragmentsTest {
  private static final int SERVICES = 100;

  private final VirtualCatalogs cluster = new VirtualCatalogs(1);

  private void startWithoutTcp(int nodes) {
    cluster.tcpBlocked = true;
    cluster.startMany(nodes);
    cluster.runFor(Duration.ofSeconds(2));
  }

  private static void registerLarge(Node node, int count) {
    for (int i = 0; i < count; i++) {
      node.register(
          ServiceInstance.builder("web")
              .node(node.name)
              .id("web" + i)
              .port(80)
              .meta(Map.of("text", "x".repeat(7_000)))
              .build());
    }
  }

  @ParameterizedTest
  @CsvSource({"0.0, 100, 1", "0.1, 100, 20", "0.4, 5, 30"})
  void a_large_log_arrives_without_a_stream(double loss, int services, int seconds) {
    startWithoutTcp(2);
    cluster.loss = loss;
    registerLarge(cluster.node("n1"), services);
    cluster.runUntil(c -> c.node("n2").showing() == services, Duration.ofSeconds(seconds));
  }

  @Test
  void a_member_that_starts_later_gets_the_whole_log() {
    startWithoutTcp(1);
    registerLarge(cluster.node("n1"), SERVICES);
    cluster.runFor(Duration.ofSeconds(10));
    cluster.announce(cluster.start("n2", 0));
    cluster.runUntil(c -> c.node("n2").showing() == SERVICES, Duration.ofSeconds(10));
  }

  @Test
  void a_fragment_from_an_unknown_member_or_by_stream_is_ignored() {
    startWithoutTcp(2);
    Node n2 = cluster.node("n2");
    int received = cluster.node("n1").received.size();
    Bytes stranger = CatalogCodec.encode(new Fragment("x", 1, 0, 2, Bytes.utf8("data")));
    Bytes streamed = CatalogCodec.encode(new Fragment("n1", 1, 0, 2, Bytes.utf8("data")));
    cluster.inject(n2, cluster.node("n1").address, stranger);
    cluster.inject(n2, null, streamed);
    cluster.runFor(Duration.ofMillis(5));
    assertThat(cluster.node("n1").received).hasSize(received);
  }

  @Test
  @Promise({"L5", "L8"})
  void a_transfer_beyond_the_limit_is_not_acked_until_the_stalled_ones_are_forgotten() {
    startWithoutTcp(2);
    assertThat(ackedOf(CatalogLimits.TRANSFERS + 10, 1_000)).isEqualTo(CatalogLimits.TRANSFERS);
    cluster.runFor(Duration.ofMinutes(10));
    assertThat(ackedOf(1, 2_000)).isOne();
  }

  /** Begins transfers in the name of n1, and counts the acks of n2. */
  private int ackedOf(int transfers, long firstId) {
    Node n1 = cluster.node("n1");
    List<Bytes> acks = new ArrayList<>();
    for (long id = firstId; id < firstId + transfers; id++) {
      Fragment first = new Fragment("n1", id, 0, 2, Bytes.utf8("data"));
      cluster.inject(cluster.node("n2"), n1.address, CatalogCodec.encode(first));
      acks.add(CatalogCodec.encode(new FragmentAck("n2", id, 1)));
    }
    cluster.runFor(Duration.ofMillis(100));
    acks.retainAll(n1.received);
    return acks.size();
  }

  @Test
  void no_fragment_is_sent_again_to_the_address_of_a_dead_member() {
    startWithoutTcp(2);
    Node n1 = cluster.node("n1");
    cluster.loss = 1;
    registerLarge(n1, 1);
    cluster.runFor(Duration.ofMillis(50));

    n1.catalog.onMemberDown(cluster.now(), "n2");
    long sent = n1.packetsSent;
    cluster.runFor(Duration.ofMinutes(1));

    assertThat(n1.packetsSent).isEqualTo(sent);
  }
}
