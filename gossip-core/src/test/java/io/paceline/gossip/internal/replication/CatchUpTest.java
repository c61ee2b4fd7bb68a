package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceInstance;
import io.paceline.gossip.internal.replication.CatalogMessage.Completeness;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how a new member catches up on a catalog when each owner's log fills a whole page. */
class CatchUpTest {
  private static final int OWNERS = 4;
  private static final int INSTANCES_EACH = 20;
  private static final String PADDING = "x".repeat(30_000);
  private static final Duration LONG = Duration.ofMinutes(2);

  private final VirtualCatalogs cluster = new VirtualCatalogs(1);

  @Test
  void a_summary_requests_no_log_that_a_page_will_bring() {
    Node joiner = join();
    long before = pagesSent();
    cluster.runUntil(_ -> pagesSent() > before, LONG);
    List<Bytes> summaries = List.copyOf(joiner.received);
    cluster.runUntil(_ -> joiner.showing() > 0, LONG);

    summaries.forEach(summary -> cluster.inject(joiner, cluster.node("n1").address, summary));
    cluster.runUntil(_ -> !joiner.catalog.isCatchingUp(), LONG);

    assertThat(joiner.showing()).isEqualTo(OWNERS * INSTANCES_EACH);
    assertThat(pagesSent() - before).isEqualTo(OWNERS);
  }

  @Test
  void a_peer_that_is_still_partial_does_not_interrupt_the_pages_of_another() {
    Node joiner = join();
    // Kill n1 so that the test can fake its responses.
    cluster.kill(cluster.node("n1"));
    Bytes partial =
        CatalogCodec.encode(new Summary("n1", List.of(), List.of(), Completeness.PARTIAL));
    cluster.inject(joiner, cluster.node("n1").address, partial);
    cluster.runUntil(_ -> joiner.showing() > 0, LONG);

    cluster.inject(joiner, cluster.node("n1").address, partial);
    cluster.runFor(Duration.ofMillis(500));

    assertThat(joiner.catalog.isCatchingUp()).isFalse();
  }

  @Test
  void an_owner_that_only_a_peer_knows_is_reported_to_the_membership_layer() {
    Node peer = cluster.start("peer", 0);
    cluster.start("missed", 0).register(ServiceInstance.builder("db").port(80).build());
    cluster.running().forEach(cluster::announce);
    cluster.runFor(Duration.ofSeconds(10));

    Node joiner = cluster.start("joiner", 0);
    cluster.notifyUp(joiner, peer, /* suspect= */ false);
    cluster.notifyUp(peer, joiner, /* suspect= */ false);
    joiner.catalog.catchUp(cluster.now());
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(joiner.catalog.isCatchingUp()).isTrue();
    assertThat(joiner.unknownOwners).containsOnly("missed");
  }

  @Test
  void a_message_from_a_member_whose_join_was_missed_is_reported() {
    Node peer = cluster.start("peer", 0);
    Node missed = cluster.start("missed", 0);
    cluster.notifyUp(missed, peer, /* suspect= */ false);
    missed.catalog.catchUp(cluster.now());
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(peer.unknownOwners).containsOnly("missed");
  }

  @Test
  void a_lost_page_is_requested_again() {
    Node joiner = join();
    cluster.runUntil(_ -> joiner.showing() > 0, LONG);
    cluster.maxStreamBytes = 0;
    cluster.runFor(Duration.ofMillis(500));
    assertThat(joiner.catalog.isCatchingUp()).isTrue();

    cluster.maxStreamBytes = Integer.MAX_VALUE;
    cluster.runFor(Duration.ofSeconds(2));

    assertThat(joiner.showing()).isEqualTo(OWNERS * INSTANCES_EACH);
  }

  @Test
  void waits_for_suspect_peers_while_their_pages_arrive() {
    Node joiner = join();
    cluster
        .others(node -> !node.equals(joiner))
        .forEach(peer -> cluster.notifyUp(joiner, peer, /* suspect= */ true));

    for (int outage = 0; outage < 2; outage++) {
      int visible = joiner.showing();
      cluster.maxStreamBytes = Integer.MAX_VALUE;
      cluster.runUntil(_ -> joiner.showing() > visible, LONG);
      cluster.maxStreamBytes = 0;
      cluster.runFor(Duration.ofSeconds(9));
    }

    assertThat(joiner.showing()).isLessThan(OWNERS * INSTANCES_EACH);
    assertThat(joiner.catalog.isCatchingUp()).isTrue();
  }

  @Test
  void logs_that_are_too_large_to_receive_are_rejected_until_they_fit() {
    Node joiner = join();
    cluster.maxStreamBytes = 0;
    for (int i = 0; i < 100 && joiner.catalog.isCatchingUp(); i++) {
      long sent = pagesSent();
      cluster.runUntil(_ -> pagesSent() > sent, LONG);
      joiner.catalog.onStreamTooLarge(cluster.now());
    }
    assertThat(joiner.catalog.isCatchingUp()).isFalse();
    assertThat(joiner.catalog.rejectedFreshness().isCurrent()).isFalse();

    long before = pagesSent();
    cluster.runFor(Duration.ofMinutes(1));
    assertThat(pagesSent() - before).isLessThanOrEqualTo(2 * OWNERS);

    cluster.maxStreamBytes = Integer.MAX_VALUE;
    cluster.runFor(Duration.ofSeconds(40));
    assertThat(joiner.showing()).isEqualTo(OWNERS * INSTANCES_EACH);
    assertThat(joiner.catalog.rejectedFreshness().isCurrent()).isTrue();
  }

  @Test
  void ten_thousand_instances_are_transferred_once_at_400_ms_with_loss_and_1_mbit() {
    for (int n = 1; n <= OWNERS; n++) {
      Node owner = cluster.start("n" + n, 0);
      for (int i = 0; i < 10_000 / OWNERS; i++) {
        owner.register(
            ServiceInstance.builder("s" + i % 100)
                .id("i" + i)
                .port(80)
                .meta(Map.of("p", "x".repeat(100)))
                .build());
      }
    }
    cluster.running().forEach(cluster::announce);
    cluster.runFor(Duration.ofSeconds(10));
    cluster.roundTrip = Duration.ofMillis(400);
    cluster.loss = 0.02;
    cluster.nanosPerByte = 8_000;

    Node joiner = cluster.start("joiner", 0);
    cluster.announce(joiner);
    joiner.catalog.catchUp(cluster.now());
    cluster.runUntil(_ -> !joiner.catalog.isCatchingUp(), Duration.ofSeconds(30));

    assertThat(joiner.showing()).isEqualTo(10_000);
    assertThat(joiner.bytesReceived).isBetween(10_000 * 100L, 10_000 * 160L);
  }

  private Node join() {
    for (int n = 1; n <= OWNERS; n++) {
      Node owner = cluster.start("n" + n, 0);
      for (int i = 0; i < INSTANCES_EACH; i++) {
        owner.register(
            ServiceInstance.builder("web").id("w" + i).port(80).meta(Map.of("p", PADDING)).build());
      }
    }
    cluster.running().forEach(cluster::announce);
    cluster.runFor(Duration.ofSeconds(10));
    // Delay streams so that tests can intervene between pages.
    cluster.streamDelay = Duration.ofMillis(20);
    Node joiner = cluster.start("joiner", 0);
    cluster.announce(joiner);
    joiner.catalog.catchUp(cluster.now());
    return joiner;
  }

  private long pagesSent() {
    return cluster.running().stream().mapToLong(node -> node.streamsSent).sum();
  }
}
