package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests waiting for acknowledgements, in virtual time. */
final class AckCollectorTest {
  private static final Duration SHORT = Duration.ofMillis(100);

  private VirtualCatalogs cluster = new VirtualCatalogs(1);

  private Node ownerAmong(int members) {
    cluster.startMany(members);
    cluster.runFor(Duration.ofSeconds(2));
    return cluster.node("n1");
  }

  private CompletableFuture<Acknowledgements> await(Node owner) {
    CompletableFuture<Acknowledgements> outcome = new CompletableFuture<>();
    owner.catalog.awaitAcks(cluster.now(), outcome::complete);
    return outcome;
  }

  private Acknowledgements within(Duration time, CompletableFuture<Acknowledgements> outcome) {
    cluster.runUntil(all -> outcome.isDone(), time);
    return outcome.join();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  @Promise("S3")
  void every_member_shows_the_change_when_the_wait_ends_despite_loss(long seed) {
    cluster = new VirtualCatalogs(seed);
    Node owner = ownerAmong(40);
    cluster.loss = 0.2;
    cluster.repeats = 0.2;
    for (int change = 1; change <= 3; change++) {
      owner.register("web", "web-" + change);

      assertThat(within(Acknowledgements.TIMEOUT, await(owner)))
          .isEqualTo(Acknowledgements.of(39, List.of()));
      int services = change;
      assertThat(cluster.running()).allMatch(node -> node.showing() == services);
    }
  }

  @Test
  void an_ack_of_an_earlier_change_does_not_count_for_a_later_one() {
    Node owner = ownerAmong(3);
    // Kill n3 so that the first wait stays pending.
    cluster.kill(cluster.node("n3"));
    owner.register("web", "a");
    CompletableFuture<Acknowledgements> first = await(owner);
    cluster.runFor(SHORT);
    cluster.kill(cluster.node("n2"));
    owner.register("web", "b");
    CompletableFuture<Acknowledgements> second = await(owner);

    cluster.runFor(Acknowledgements.TIMEOUT.plus(SHORT));

    assertThat(first).isCompletedWithValue(Acknowledgements.of(1, List.of("n3")));
    assertThat(second).isCompletedWithValue(Acknowledgements.of(0, List.of("n2", "n3")));
  }

  @Test
  @Promise("S3")
  void an_unresponsive_member_is_waited_for_until_it_is_suspect() {
    Node owner = ownerAmong(3);
    cluster.kill(cluster.node("n3"));
    owner.register("web", "a");
    CompletableFuture<Acknowledgements> outcome = await(owner);
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(outcome).isNotDone();

    cluster.notifyUp(owner, cluster.node("n3"), /* suspect= */ true);

    assertThat(within(SHORT, outcome)).isEqualTo(Acknowledgements.of(1, List.of()));
  }

  @Test
  void a_member_without_a_catalog_is_neither_asked_nor_waited_for() {
    Node owner = ownerAmong(2);
    cluster.announce(cluster.start("serf", 0, /* capable= */ false, VirtualCatalogs.CONFIG));
    owner.register("web", "a");

    assertThat(within(SHORT, await(owner))).isEqualTo(Acknowledgements.of(1, List.of()));
  }

  @Test
  void a_log_that_is_held_back_at_the_start_is_waited_for() {
    cluster.startMany(3);
    cluster.node("n1").register("web", "a");

    assertThat(within(Duration.ofSeconds(1), await(cluster.node("n1"))).received()).isEqualTo(2);
    assertThat(cluster.running()).allMatch(node -> node.showing() == 1);
  }

  @Test
  void concurrent_waits_share_one_request_for_each_member() {
    Node owner = ownerAmong(200);
    owner.register("web", "a");
    cluster.runFor(Duration.ofSeconds(1));
    long before = owner.packetsSent;

    List<CompletableFuture<Acknowledgements>> all = List.of(await(owner), await(owner));

    all.forEach(outcome -> assertThat(within(SHORT, outcome).received()).isEqualTo(199));
    // Allow a few extra packets for digests.
    assertThat(owner.packetsSent - before).isBetween(199L, 205L);
  }
}
