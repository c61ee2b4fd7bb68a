package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.gossip.internal.replication.CatalogMessage.Blocks;
import io.paceline.gossip.internal.replication.CatalogMessage.LogState;
import io.paceline.gossip.internal.replication.CatalogMessage.Summary;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.gossip.internal.wire.WireFormatException;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReturnedOwnersTest {
  private static final Duration SETTLED = Duration.ofSeconds(20);
  private static final Duration ROUND_TRIPS = Duration.ofMillis(20);
  private static final Duration OWNER_WAIT = Duration.ofSeconds(2);

  private final VirtualCatalogs cluster = new VirtualCatalogs(1);
  private final Node owner;
  private final Node reader;

  ReturnedOwnersTest() {
    cluster.startMany(3);
    owner = cluster.node("n1");
    reader = cluster.node("n2");
    owner.register("web", "w1");
    owner.register("db", "d1");
    cluster.runFor(SETTLED);
  }

  @Test
  @Promise("F5")
  void old_instances_are_neither_shown_nor_reported_missing_until_the_current_log_has_arrived() {
    cluster.notifyDown("n1");
    cluster.loss = 1;
    owner.deregister("w1");
    cluster.runFor(SETTLED);
    cluster.announce(owner);
    cluster.runFor(SETTLED);
    assertThat(reader.visible()).isEmpty();
    assertThat(view("web").freshness().isStale()).isTrue();
    assertThat(view("db").freshness().isStale()).isTrue();
    assertThat(view("other").isAbsent()).isTrue();

    cluster.loss = 0;
    cluster.runUntil(all -> view("db").freshness().isCurrent(), Duration.ofSeconds(2));
    assertThat(reader.visible()).containsExactly("db/n1/d1:80");
    assertThat(view("web").isAbsent()).isTrue();
  }

  @Test
  void an_unchanged_log_is_confirmed_by_its_owner() {
    cluster.notifyDown("n1");
    cluster.announce(owner);
    cluster.runFor(ROUND_TRIPS);
    assertThat(reader.visible()).containsExactly("db/n1/d1:80", "web/n1/w1:80");
    assertThat(view("web").freshness()).isEqualTo(Freshness.CURRENT);
  }

  @Test
  @Promise("M14")
  void in_a_large_cluster_a_slow_owner_is_rarely_asked_again() {
    VirtualCatalogs large = new VirtualCatalogs(1);
    large.startMany(64);
    Node slow = large.node("n1");
    slow.register("web", "w1");
    large.runFor(Duration.ofSeconds(5));
    large.kill(slow);
    large.notifyDown("n1");
    large.tracing = true;
    large.running().forEach(peer -> large.notifyUp(peer, slow, false));
    large.runFor(OWNER_WAIT);
    // A request takes two packets, and each peer has six chances to retry.
    assertThat(large.trace)
        .filteredOn(line -> line.contains(">" + slow.address + " "))
        .hasSizeBetween(63 * 2, 63 * 2 * 3);
  }

  @Test
  void an_owner_that_returns_without_services_ends_the_wait() {
    cluster.kill(owner);
    cluster.notifyDown("n1");
    cluster.announce(cluster.start("n1", 0));
    cluster.runUntil(all -> view("web").isAbsent(), Duration.ofSeconds(2));
    assertThat(reader.visible()).isEmpty();
  }

  @Test
  void a_peer_with_a_complete_catalog_confirms_the_log_of_an_owner_that_does_not_respond() {
    reader.catalog.onMemberDown(cluster.now(), "n1");
    // Make the owner drop the reader's requests.
    owner.catalog.onMemberDown(cluster.now(), "n2");
    owner.deregister("w1");
    cluster.runFor(SETTLED);
    cluster.notifyUp(reader, owner, false);
    cluster.runUntil(all -> view("web").isAbsent(), OWNER_WAIT);
    assertThat(reader.visible()).containsExactly("db/n1/d1:80");
  }

  @Test
  @Promise("F5")
  void a_peer_that_has_missed_the_same_change_does_not_bring_an_old_instance_back() {
    reader.catalog.onMemberDown(cluster.now(), "n1");
    owner.catalog.onMemberDown(cluster.now(), "n2");
    owner.catalog.onMemberDown(cluster.now(), "n3");
    owner.deregister("w1");
    cluster.runFor(SETTLED);
    cluster.notifyUp(reader, owner, false);
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(reader.visible()).isEmpty();

    cluster.notifyUp(owner, reader, false);
    cluster.runUntil(all -> !reader.visible().isEmpty(), SETTLED);
    assertThat(reader.visible()).containsExactly("db/n1/d1:80");
  }

  @Test
  @Promise("F5")
  void an_owner_that_reports_an_earlier_generation_keeps_its_time_to_respond() {
    cluster.kill(owner);
    reader.catalog.onMemberDown(cluster.now(), "n1");
    cluster.notifyUp(reader, owner, false);
    Summary restarted = new Summary("n1", List.of(), List.of(LogState.none("n1")));
    cluster.inject(reader, owner.address, CatalogCodec.encode(restarted));
    cluster.runFor(OWNER_WAIT.minus(ROUND_TRIPS));
    assertThat(reader.visible()).isEmpty();
  }

  @Test
  void a_peer_confirms_an_unchanged_log_if_the_owner_stays_unresponsive() {
    reader.catalog.onMemberDown(cluster.now(), "n1");
    owner.catalog.onMemberDown(cluster.now(), "n2");
    cluster.notifyUp(reader, owner, false);
    cluster.runUntil(all -> !reader.visible().isEmpty(), OWNER_WAIT.plusMillis(400));
    assertThat(reader.visible()).containsExactly("db/n1/d1:80", "web/n1/w1:80");
  }

  @Test
  @Promise("F5")
  void a_peer_cannot_confirm_an_older_state_than_the_owner_has_reported() {
    reader.catalog.onMemberDown(cluster.now(), "n1");
    owner.dialect = body -> Bytes.EMPTY;
    owner.deregister("w1");
    cluster.runFor(SETTLED);
    owner.dialect = ReturnedOwnersTest::loseBlocks;
    cluster.notifyUp(reader, owner, false);
    cluster.runFor(SETTLED);
    assertThat(reader.visible()).isEmpty();
  }

  @Test
  @Promise("F5")
  void a_starting_member_does_not_take_a_catalog_with_a_hidden_log_for_complete() {
    Node joiner = joinWhileTheOwnerIsSilent();
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(joiner.catalog.isCatchingUp()).isTrue();

    cluster.notifyUp(owner, joiner, false);
    cluster.runUntil(all -> !joiner.catalog.isCatchingUp(), SETTLED);
    assertThat(joiner.visible()).containsExactly("db/n1/d1:80", "web/n1/w1:80");
  }

  @Test
  @Promise("F2")
  void a_starting_member_that_cannot_reach_the_owner_asks_its_other_peer_again() {
    Node joiner = joinWhileTheOwnerIsSilent();
    cluster.runFor(Duration.ofSeconds(1));
    cluster.notifyUp(owner, reader, false);
    cluster.runUntil(all -> !joiner.catalog.isCatchingUp(), Duration.ofSeconds(3));
    assertThat(joiner.visible()).containsExactly("db/n1/d1:80", "web/n1/w1:80");
  }

  @Test
  void a_peer_that_is_behind_itself_confirms_nothing() {
    cluster.kill(owner);
    reader.catalog.onMemberDown(cluster.now(), "n1");
    cluster.node("n3").catalog.onMembersKnown(false);
    cluster.notifyUp(reader, owner, false);
    cluster.runFor(SETTLED);
    assertThat(reader.visible()).isEmpty();
  }

  @Test
  @Promise("F5")
  void members_that_have_missed_the_same_death_do_not_confirm_the_log_to_each_other() {
    Node third = cluster.node("n3");
    Node witness = cluster.start("n4", 0);
    cluster.announce(witness);
    cluster.runFor(SETTLED);
    cluster.kill(owner);
    witness.catalog.onMemberDown(cluster.now(), "n1");
    reader.catalog.onMemberDown(cluster.now(), "n3");
    third.catalog.onMemberDown(cluster.now(), "n2");
    reader.catalog.catchUp(cluster.now());
    third.catalog.catchUp(cluster.now());
    cluster.runFor(Duration.ofSeconds(1));

    cluster.notifyUp(reader, third, false);
    cluster.notifyUp(third, reader, false);
    cluster.runFor(SETTLED);
    assertThat(view("web").isInconclusive()).isTrue();
    assertThat(view("other").isAbsent()).isTrue();
  }

  @Test
  void a_broadcast_that_arrived_long_before_its_owner_is_not_applied() {
    Node late = cluster.start("n4", 0);
    cluster.notifyUp(owner, late, false);
    owner.register("mail", "m1");
    cluster.runFor(Duration.ofSeconds(6));
    cluster.notifyUp(late, owner, false);
    assertThat(late.visible()).isEmpty();
  }

  @Test
  void a_restart_before_the_owner_is_declared_dead_leaves_no_gap() {
    ServiceView before = view("web");
    cluster.kill(owner);
    cluster.notifyUp(reader, owner, true);
    Node again = cluster.start("n1", 1);
    again.register("web", "w1");
    cluster.announce(again);
    cluster.runUntil(
        all -> {
          assertThat(view("web").entries()).isEqualTo(before.entries());
          assertThat(view("web").freshness()).isEqualTo(Freshness.CURRENT);
          return view("db").isAbsent();
        },
        SETTLED);
  }

  @Test
  void an_owner_that_dies_again_is_reported_missing_and_its_log_expires() {
    cluster.kill(owner);
    cluster.notifyDown("n1");
    cluster.notifyUp(reader, owner, false);
    cluster.notifyDown("n1");
    assertThat(view("web").isAbsent()).isTrue();
    cluster.runFor(Replicas.DOWN_KEEP.plus(SETTLED));
    assertThat(reader.records()).isZero();
  }

  @Test
  void a_service_is_never_fresher_than_its_catalog() {
    cluster.notifyDown("n1");
    cluster.notifyUp(reader, owner, false);
    reader.catalog.freshness(FreshnessCause.UNAVAILABLE.unknown("joining"));
    assertThat(view("web").freshness().isUnknown()).isTrue();
    reader.catalog.freshness(Freshness.CURRENT);
    assertThat(view("web").freshness().isStale()).isTrue();
  }

  /**
   * Starts a new member with two peers: the reader, and an owner that has rejoined but ignores them
   * both.
   */
  private Node joinWhileTheOwnerIsSilent() {
    cluster.notifyDown("n1");
    owner.catalog.onMemberDown(cluster.now(), "n2");
    cluster.notifyUp(reader, owner, false);
    Node joiner = cluster.start("n4", 0);
    cluster.notifyUp(joiner, owner, false);
    cluster.notifyUp(joiner, reader, false);
    cluster.notifyUp(reader, joiner, false);
    joiner.catalog.catchUp(cluster.now());
    return joiner;
  }

  private static Bytes loseBlocks(Bytes body) {
    try {
      return CatalogCodec.decode(body) instanceof Blocks ? Bytes.EMPTY : body;
    } catch (WireFormatException e) {
      throw new AssertionError(e);
    }
  }

  private ServiceView view(String service) {
    return reader.snapshot().service(service);
  }
}
