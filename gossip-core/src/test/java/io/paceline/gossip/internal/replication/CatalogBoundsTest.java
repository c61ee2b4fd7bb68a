package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.common.internal.memory.HeapUsage;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the per-owner and total storage limits. An owner that exceeds a limit gets an error, and
 * peers count the updates that they reject.
 */
class CatalogBoundsTest {
  private static final Duration SETTLED = Duration.ofSeconds(30);
  private static final int ENOUGH = 10_000;

  /** A byte limit with room for three 6,000-byte {@link #padded} records, but not four. */
  private static final int THREE = 20_000;

  /**
   * A heap limit with room for three 6,000-byte records from one owner, but not if another owner
   * already has two.
   */
  private static final int HEAP_FOR_THREE = 84_000;

  private final VirtualCatalogs cluster = new VirtualCatalogs(7);

  @Test
  void a_record_above_32_kib_is_rejected_with_its_size_and_nothing_changes() {
    cluster.startMany(2);
    node("n1").register(padded("big", 6_000));
    assertThatThrownBy(() -> node("n1").register(padded("big", 32_800)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"big\" takes 328")
        .hasMessageContaining("at most 32768");
    assertThat(node("n1").registrations()).containsExactly(padded("big", 6_000));
  }

  @Test
  void a_full_record_makes_room_for_a_drain_with_as_few_tags_as_possible() {
    cluster.startMany(2);
    ServiceInstance.Builder tagged =
        padded("full", 0).toBuilder().meta(Map.of()).tags(fourDigitTags(6_000));
    // Each tag takes 5 bytes.
    int free = CatalogLimits.RECORD_BYTES - RecordCodec.encode(tagged.build()).size();
    ServiceInstance full = tagged.tags(fourDigitTags(6_000 + free / 5)).build();
    node("n1").register(full);

    node("n1")
        .register(InstanceBuilder.from(full).drainingUntil(Instant.ofEpochMilli(1L << 40)).build());

    ServiceInstance drained = node("n1").registrations().getFirst();
    assertThat(drained.drainingUntil()).isPresent();
    assertThat(drained.tags()).hasSizeLessThan(full.tags().size());
    assertThat(CatalogLimits.RECORD_BYTES - RecordCodec.encode(drained).size()).isBetween(0, 4);
  }

  private static List<String> fourDigitTags(int count) {
    return IntStream.range(1_000, 1_000 + count).mapToObj(Integer::toString).toList();
  }

  /**
   * A failed check often has long output, which must not prevent its status from being published.
   */
  @Test
  void a_record_without_room_for_the_output_of_a_check_shows_its_status() {
    cluster.startMany(2);
    ServiceInstance full = padded("full", 32_600);
    node("n1").register(full);
    CheckReport failed =
        CheckReport.builder("up", HealthStatus.CRITICAL)
            .name("")
            .type("http")
            .output("x".repeat(500))
            .build();
    node("n1").register(InstanceBuilder.from(full).putCheckReport(failed).build());
    assertThat(node("n1").registrations())
        .containsExactly(
            InstanceBuilder.from(full)
                .putCheckReport(
                    CheckReport.builder("up", HealthStatus.CRITICAL).name("").type("http").build())
                .build());
  }

  @Test
  void a_log_that_is_full_to_the_byte_reaches_its_peers_and_can_become_critical() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, THREE, 256L << 20));
    Node peer = cluster.start("peer", 0, true, limited(ENOUGH, THREE, 256L << 20));
    cluster.running().forEach(cluster::announce);
    CheckReport passing =
        CheckReport.builder("up", HealthStatus.PASSING).name("").type("http").build();
    int overhead =
        new CatalogRecord(
                    "full",
                    1,
                    RecordCodec.encode(
                        InstanceBuilder.from(padded("full", 1_000))
                            .putCheckReport(passing)
                            .build()),
                    null)
                .bytes()
            - 1_000;
    assertThatThrownBy(
            () ->
                owner.register(
                    InstanceBuilder.from(padded("full", THREE - overhead + 1))
                        .putCheckReport(passing)
                        .build()))
        .hasMessageContaining("would take 20001 bytes");
    ServiceInstance full = padded("full", THREE - overhead);
    owner.register(InstanceBuilder.from(full).putCheckReport(passing).build());
    owner.register(
        InstanceBuilder.from(full)
            .putCheckReport(
                CheckReport.builder("up", HealthStatus.CRITICAL)
                    .name("")
                    .type("http")
                    .output("refused")
                    .build())
            .build());
    cluster.runFor(SETTLED);
    assertThat(peer.catalog.snapshot().service("full").entries())
        .extracting(entry -> entry.instance().health())
        .containsExactly(HealthStatus.CRITICAL);
  }

  @Test
  void the_output_of_a_check_cannot_take_reserved_room_until_it_is_released() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, THREE, 256L << 20));
    ServiceInstance big = padded("big", THREE - 400);
    owner.register(checked("web", HealthStatus.PASSING, ""));
    owner.catalog.reserve(List.of(big), List.of());
    assertThat(owner.registrations()).hasSize(1);

    owner.register(checked("web", HealthStatus.CRITICAL, "x".repeat(500)));
    assertThat(owner.registrations()).containsExactly(checked("web", HealthStatus.CRITICAL, ""));

    owner.catalog.release();
    owner.register(checked("web", HealthStatus.CRITICAL, "x".repeat(500)));
    assertThat(owner.registrations())
        .containsExactly(checked("web", HealthStatus.CRITICAL, "x".repeat(500)));
  }

  @Test
  void reserved_changes_are_published_with_their_latest_status_even_at_the_limit() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, THREE, 256L << 20));
    ServiceInstance big = InstanceBuilder.from(padded("big", THREE - 400)).node("owner").build();
    owner.register(padded("old", 10_000));
    owner.catalog.reserve(List.of(checked("web", HealthStatus.PASSING, ""), big), List.of("old"));

    owner.publishReserved(List.of(checked("web", HealthStatus.CRITICAL, "x".repeat(500)), big));

    assertThat(owner.registrations())
        .containsExactlyInAnyOrder(checked("web", HealthStatus.CRITICAL, ""), big);
  }

  private static ServiceInstance checked(String service, HealthStatus status, String output) {
    CheckReport check = CheckReport.builder("up", status).output(output).build();
    return InstanceBuilder.of(service).port(0).node("owner").putCheckReport(check).build();
  }

  @Test
  void a_node_at_its_heap_limit_can_still_enter_maintenance_mode() {
    Node small =
        cluster.start(
            "small", 0, true, new ReplicationConfig(ENOUGH, 16 << 20, 256L << 20, 20_000));
    assertThatThrownBy(
            () -> IntStream.range(0, ENOUGH).forEach(i -> small.register("web", "w" + i)))
        .hasMessageContaining("its heap allows");
    CheckReport maintenance =
        CheckReport.builder("_node_maintenance", HealthStatus.CRITICAL).type("maintenance").build();

    for (ServiceInstance instance : List.copyOf(small.registrations())) {
      small.register(InstanceBuilder.from(instance).putCheckReport(maintenance).build());
    }

    assertThat(small.registrations())
        .isNotEmpty()
        .allMatch(instance -> instance.health() == HealthStatus.CRITICAL);
  }

  @Test
  void a_registration_beyond_the_service_limit_is_rejected() {
    Node small = cluster.start("small", 0, true, limited(2, 16 << 20, 256L << 20));
    small.register("web", "w1");
    small.register("web", "w2");
    assertThatThrownBy(() -> small.register("web", "w3"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("this node would own 3 services, at most 2 are allowed");
    small.deregister("w1");
    small.register("web", "w3");
    assertThat(small.registrations()).hasSize(2);
  }

  @Test
  void the_byte_limit_rejects_new_services_but_allows_replacements() {
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    registerBig(small, 3);
    assertThatThrownBy(() -> small.register(padded("small-3", 6_000)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageMatching(
            "the services of this node would take 24\\d{3} bytes, at most 20000 are allowed");
    assertThat(small.registrations()).hasSize(3);
    small.register(padded("small-0", 100));
    small.register(padded("small-3", 5_000));
    assertThat(small.registrations()).hasSize(4);
  }

  @Test
  void an_oversized_log_is_rejected_counted_and_not_requested_at_each_digest() {
    cluster.startMany(1);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    cluster.announce(small);
    registerBig(node("n1"), 10);
    cluster.runFor(SETTLED);
    assertThat(small.showing()).isLessThan(4);
    assertThat(refused(small)).isBetween(1L, 3L);
    assertThat(small.catalog.snapshot().service("n1-9").isAbsent()).isFalse();
    for (int i = 1; i < 10; i++) {
      node("n1").deregister("n1-" + i);
    }
    cluster.runFor(Duration.ofMinutes(3));
    assertThat(small.visible()).containsExactly("n1-0/n1/n1-0:0");
    assertThat(small.catalog.snapshot().service("n1-9").isAbsent()).isTrue();
  }

  @Test
  void a_rejected_log_that_is_too_large_to_receive_is_not_requested_at_each_digest() {
    cluster.startMany(1);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    cluster.announce(small);
    registerBig(node("n1"), 10);
    cluster.runFor(SETTLED);
    cluster.maxStreamBytes = THREE;
    // Modify the log, because an unchanged log would not be requested again.
    node("n1").register("web", "w1");
    cluster.runFor(SETTLED);

    long before = node("n1").streamsSent;

    cluster.runFor(Duration.ofMinutes(2));
    assertThat(node("n1").streamsSent - before).isBetween(2L, 4L);
  }

  @Test
  void an_oversized_log_is_not_requested_at_each_change_of_its_owner() {
    cluster.startMany(1);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    cluster.announce(small);
    node("n1").register(padded("busy", 100));
    cluster.runFor(SETTLED);
    registerBig(node("n1"), 10);
    cluster.runFor(SETTLED);
    long before = refused(small);

    for (int second = 1; second <= 20; second++) {
      node("n1").register(padded("busy", 100 - second));
      cluster.runFor(Duration.ofSeconds(1));
    }
    assertThat(refused(small) - before).isBetween(1L, 3L);
  }

  @Test
  @Promise({"L8", "F5"})
  void only_the_services_of_a_rejected_log_are_stale_while_its_owner_is_up() {
    cluster.startMany(1);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    cluster.announce(small);
    registerBig(node("n1"), 10);
    cluster.runFor(Duration.ofMinutes(3));
    assertThat(small.catalog.snapshot().service("n1-9").isInconclusive()).isTrue();
    assertThat(small.catalog.snapshot().service("n1-9").freshness().reason()).contains("limit");
    assertThat(small.catalog.snapshot().service("other").isAbsent()).isTrue();

    small.catalog.onMemberDown(cluster.now(), "n1");
    assertThat(small.catalog.snapshot().service("n1-9").isAbsent()).isTrue();
  }

  @Test
  void the_catalog_is_partial_while_too_many_services_are_rejected_to_remember_them() {
    cluster.startMany(1);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    cluster.announce(small);
    for (int i = 0; i < 2 * CatalogLimits.REFUSED_SERVICES; i++) {
      node("n1").register("s" + i, "s" + i);
    }
    cluster.runFor(Duration.ofMinutes(3));
    assertThat(small.catalog.snapshot().freshness().isPartial()).isTrue();

    small.catalog.onMemberDown(cluster.now(), "n1");
    assertThat(small.catalog.snapshot().freshness().isCurrent()).isTrue();
  }

  @Test
  void a_reservation_beyond_a_limit_is_counted() {
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, 256L << 20));
    assertThatThrownBy(() -> small.catalog.reserve(List.of(padded("big", THREE)), List.of()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(small.catalog.counters().count(CatalogCounter.RESERVATIONS_REFUSED)).isOne();
  }

  @Test
  void names_that_never_recur_leave_nothing_behind() {
    cluster.startMany(2);
    cluster.runFor(SETTLED);
    for (int i = 0; i < 3 * CatalogLimits.TOMBSTONES; i++) {
      node("n1").register("job-" + i, "job-" + i);
      node("n1").deregister("job-" + i);
      cluster.runFor(Duration.ofMillis(10));
    }
    cluster.runFor(SETTLED);
    assertThat(node("n2").catalog.records()).isBetween(1, CatalogLimits.TOMBSTONES);

    cluster.runFor(LocalLog.TOMBSTONE_KEEP.plus(SETTLED));
    for (Node node : cluster.running()) {
      assertThat(node.catalog.records()).isZero();
      assertThat(node.catalog.snapshot().services()).isEmpty();
    }
  }

  @Test
  void logs_beyond_the_total_limit_are_rejected_and_counted_until_there_is_room() {
    cluster.startMany(2);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, HEAP_FOR_THREE));
    cluster.announce(small);
    registerBig(node("n1"), 2);
    cluster.runFor(SETTLED);
    assertThat(refused(small)).isZero();
    registerBig(node("n2"), 3);
    cluster.runFor(SETTLED);
    assertThat(small.visible()).contains("n1-0/n1/n1-0:0", "n1-1/n1/n1-1:0").hasSizeLessThan(5);
    assertThat(refused(small)).isPositive();
    assertThat(node("n1").showing()).as("which has room").isEqualTo(5);
    node("n1").deregister("n1-0");
    node("n1").deregister("n1-1");
    cluster.runFor(Duration.ofMinutes(3));
    assertThat(small.visible())
        .containsExactly("n2-0/n2/n2-0:0", "n2-1/n2/n2-1:0", "n2-2/n2/n2-2:0");
  }

  @Test
  void local_services_do_not_count_against_the_total_limit() {
    cluster.startMany(1);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, HEAP_FOR_THREE));
    cluster.announce(small);
    registerBig(node("n1"), 3);
    cluster.runFor(SETTLED);
    registerBig(small, 3);
    cluster.runFor(SETTLED);
    assertThat(refused(small)).isZero();
    cluster.running().forEach(node -> assertThat(node.showing()).isEqualTo(6));
  }

  @Test
  void a_hidden_log_is_evicted_for_a_visible_one() {
    cluster.startMany(2);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, HEAP_FOR_THREE));
    cluster.announce(small);
    registerBig(node("n1"), 3);
    cluster.runFor(SETTLED);
    small.catalog.onMemberDown(cluster.now(), "n1");
    registerBig(node("n2"), 3);
    cluster.runFor(SETTLED);
    assertThat(refused(small)).isZero();
    assertThat(small.showing()).isEqualTo(3);
  }

  @Test
  @Promise("L8")
  void small_records_are_charged_by_their_decoded_size_and_leave_room_for_other_owners() {
    cluster.startMany(2);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, 16 << 20, 1_000_000));
    cluster.announce(small);
    for (int i = 0; i < 20; i++) {
      node("n1")
          .register(
              ServiceInstance.builder("s" + i)
                  .port(0)
                  .tags(Collections.nCopies(1_000, Character.toString('a' + i)))
                  .build());
      cluster.runFor(Duration.ofSeconds(1));
    }
    node("n2").register("web", "w1");
    cluster.runFor(SETTLED);

    assertThat(small.showing()).isBetween(8, 10);
    assertThat(small.catalog.snapshot().service("web").entries()).hasSize(1);
    assertThat(small.catalog.snapshot().service("web").freshness().isCurrent()).isTrue();
    assertThat(small.catalog.snapshot().service("s0").freshness().isCurrent()).isTrue();
    assertThat(small.catalog.snapshot().service("s19").isInconclusive()).isTrue();
  }

  @Test
  @Promise("L8")
  void a_node_whose_memory_is_full_rejects_services_but_publishes_a_failed_check() {
    Node full = cluster.start("owner", 0, true, limited(ENOUGH, 16 << 20, 256L << 20, 10_000));
    full.register(checked("web", HealthStatus.PASSING, ""));
    assertThatThrownBy(
            () -> {
              for (int bytes = 1; bytes < 10_000; bytes += 50) {
                full.register(padded("big", bytes));
              }
            })
        .hasMessageContaining("bytes of memory");

    full.register(checked("web", HealthStatus.CRITICAL, "x".repeat(500)));

    assertThat(full.registrations()).contains(checked("web", HealthStatus.CRITICAL, ""));
  }

  @Test
  @Promise("L8")
  void the_catalog_is_stale_while_members_are_rejected() {
    cluster.startMany(1);
    CatalogProtocol catalog = node("n1").catalog;
    Duration most = Duration.ofNanos(RefusedMembers.QUIET_NANOS).minusSeconds(1);
    for (int i = 0; i < 2; i++) {
      catalog.onMemberRefused(cluster.now());
      cluster.runFor(most);
      assertThat(catalog.snapshot().freshness().isStale()).isTrue();
    }

    cluster.runFor(SETTLED);
    assertThat(catalog.snapshot().freshness().isCurrent()).isTrue();
  }

  @Test
  void a_catalog_of_many_messages_is_fetched_one_after_the_other_without_waiting_for_digests() {
    cluster.startMany(6);
    cluster.running().forEach(owner -> registerBig(owner, 100));
    cluster.runFor(SETTLED);

    Node joiner = cluster.start("joiner", 0, true, VirtualCatalogs.CONFIG);
    cluster.announce(joiner);
    joiner.catalog.catchUp(cluster.now());
    cluster.runFor(Duration.ofMillis(240));

    assertThat(joiner.showing()).isEqualTo(600);
    assertThat(joiner.catalog.isCatchingUp()).isFalse();
  }

  @Test
  void catching_up_waits_for_an_unresponsive_peer_until_it_is_declared_dead() {
    cluster.startMany(2);
    CatalogProtocol catalog = node("n1").catalog;
    cluster.kill(node("n2"));
    catalog.catchUp(cluster.now());
    cluster.runFor(Duration.ofMinutes(1));

    cluster.notifyUp(node("n1"), node("n2"), /* suspect= */ true);
    cluster.runFor(Duration.ofMinutes(1));
    assertThat(catalog.isCatchingUp()).isTrue();
    catalog.onMemberDown(cluster.now(), "n2");
    catalog.onMembersKnown(true);
    assertThat(catalog.isCatchingUp()).isFalse();
  }

  /**
   * Returns a peer that has replicated the owner's {@code web} service and then reached its memory
   * limit.
   */
  private Node fullPeerOf(Node owner) {
    Node full = cluster.start("full", 0, true, limited(ENOUGH, 16 << 20, HEAP_FOR_THREE));
    cluster.running().forEach(cluster::announce);
    owner.register(checked("web", HealthStatus.PASSING, ""));
    cluster.runFor(SETTLED);
    registerBig(owner, 3);
    for (int i = 0; refused(full) == 0; i++) {
      owner.register("small", "small-" + i);
      cluster.runFor(Duration.ofMillis(100));
    }
    assertThat(full.catalog.rejectedFreshness().isStale()).isTrue();
    assertThat(full.catalog.snapshot().service("web").entries()).hasSize(1);
    return full;
  }

  @Test
  void a_peer_over_the_memory_limit_hides_an_instance_for_as_long_as_it_fails() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, 16 << 20, 256L << 20));
    Node full = fullPeerOf(owner);
    String output = "x".repeat(500);

    owner.register(checked("web", HealthStatus.CRITICAL, output));
    cluster.runFor(SETTLED);
    assertThat(full.catalog.snapshot().service("web").entries()).isEmpty();

    owner.register(checked("web", HealthStatus.PASSING, output));
    cluster.runFor(SETTLED);
    assertThat(full.catalog.snapshot().service("web").entries()).hasSize(1);
  }

  @Test
  void a_peer_over_the_memory_limit_acknowledges_a_drain_whose_broadcast_it_has_missed() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, 16 << 20, 256L << 20));
    Node full = fullPeerOf(owner);
    cluster.loss = 1;
    owner.register(
        InstanceBuilder.from(checked("web", HealthStatus.PASSING, ""))
            .drainingUntil(Instant.EPOCH)
            .build());
    cluster.runFor(Duration.ofSeconds(1));
    cluster.loss = 0;

    CompletableFuture<Acknowledgements> acks = new CompletableFuture<>();
    owner.catalog.awaitAcks(cluster.now(), acks::complete);
    cluster.runFor(Acknowledgements.TIMEOUT);

    assertThat(acks).isCompletedWithValue(Acknowledgements.of(1, List.of()));
    assertThat(full.catalog.snapshot().service("web").entries()).isEmpty();
  }

  @Test
  void a_peer_over_the_memory_limit_acknowledges_a_drain_in_a_log_that_is_too_large_to_receive() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, 16 << 20, 256L << 20));
    Node full = fullPeerOf(owner);
    cluster.maxStreamBytes = THREE;
    cluster.streamDelay = Duration.ofMillis(300);
    owner.register(padded("too-large-for-datagrams", 8_000));
    cluster.runFor(SETTLED);
    owner.register(
        InstanceBuilder.from(checked("web", HealthStatus.PASSING, ""))
            .drainingUntil(Instant.EPOCH)
            .build());

    CompletableFuture<Acknowledgements> acks = new CompletableFuture<>();
    owner.catalog.awaitAcks(cluster.now(), acks::complete);
    cluster.runFor(Acknowledgements.TIMEOUT);

    assertThat(acks).isCompletedWithValue(Acknowledgements.of(1, List.of()));
    assertThat(full.catalog.snapshot().service("web").entries())
        .allMatch(entry -> entry.instance().drainingUntil().isPresent());
  }

  @Test
  void a_rejected_log_is_fetched_again_when_it_has_changed_and_otherwise_rarely() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, 16 << 20, 256L << 20));
    Node full = fullPeerOf(owner);
    cluster.runFor(Duration.ofMinutes(1));
    long before = refused(full);
    cluster.runFor(Duration.ofMinutes(15));
    assertThat(refused(full) - before).isOne();

    cluster.loss = 1;
    owner.register(checked("web", HealthStatus.CRITICAL, "x".repeat(500)));
    cluster.runFor(Duration.ofSeconds(1));
    cluster.loss = 0;
    cluster.runFor(SETTLED);
    assertThat(full.catalog.snapshot().service("web").entries()).isEmpty();
  }

  @Test
  void a_rejected_log_is_fetched_when_another_owner_is_down() {
    cluster.startMany(2);
    Node small = cluster.start("small", 0, true, limited(ENOUGH, THREE, HEAP_FOR_THREE));
    cluster.announce(small);
    registerBig(node("n1"), 3);
    cluster.runFor(SETTLED);
    registerBig(node("n2"), 3);
    cluster.runFor(Duration.ofMinutes(2));
    assertThat(small.catalog.rejectedFreshness().isStale()).isTrue();

    small.catalog.onMemberDown(cluster.now(), "n1");
    cluster.runFor(SETTLED);
    assertThat(small.catalog.rejectedFreshness().isCurrent()).isTrue();
  }

  @Test
  void utilization_counts_the_largest_owner_twice_and_an_owner_that_is_down_not_at_all() {
    Node owner = cluster.start("owner", 0, true, limited(ENOUGH, 16 << 20, 256L << 20));
    Node full = fullPeerOf(owner);
    HeapUsage atLimit = usage(full, HeapShare.REPLICAS);
    assertThat(atLimit.bytes()).isBetween(18_000L, HEAP_FOR_THREE / 2L);
    assertThat(atLimit.utilizationPercent()).isGreaterThan(90);

    full.catalog.onMemberDown(cluster.now(), "owner");
    assertThat(usage(full, HeapShare.REPLICAS))
        .isEqualTo(new HeapUsage(HeapShare.REPLICAS, atLimit.bytes(), 0));
    full.catalog.onMemberUp(cluster.now(), owner.peer(false));
    assertThat(usage(full, HeapShare.REPLICAS)).isEqualTo(atLimit);
  }

  @Test
  void the_utilization_of_the_local_log_follows_its_nearest_limit() {
    Node small = cluster.start("small", 0, true, limited(4, THREE, 256L << 20));
    small.register("web", "w1");
    assertThat(usage(small, HeapShare.REGISTRATIONS).utilizationPercent()).isEqualTo(25);
    small.register(padded("big", THREE / 10 * 9));
    assertThat(usage(small, HeapShare.REGISTRATIONS).utilizationPercent()).isBetween(90, 92);
  }

  private static HeapUsage usage(Node node, HeapShare share) {
    return node.heap.usage().get(share.ordinal());
  }

  private Node node(String name) {
    return cluster.node(name);
  }

  private static long refused(Node node) {
    return node.catalog.counters().count(CatalogCounter.REFUSED);
  }

  private static void registerBig(Node node, int services) {
    for (int i = 0; i < services; i++) {
      node.register(padded(node.name + "-" + i, 6_000));
    }
  }

  private static ServiceInstance padded(String service, int bytes) {
    return InstanceBuilder.of(service)
        .port(0)
        .id(service)
        .node("n1")
        .meta(Map.of("padding", service.repeat(bytes).substring(0, bytes)))
        .build();
  }

  private static ReplicationConfig limited(int records, int bytes, long totalBytes) {
    return limited(records, bytes, totalBytes, VirtualCatalogs.CONFIG.maxLocalHeapBytes());
  }

  private static ReplicationConfig limited(
      int records, int bytes, long totalBytes, long localHeap) {
    return new ReplicationConfig(records, bytes, totalBytes, localHeap);
  }
}
