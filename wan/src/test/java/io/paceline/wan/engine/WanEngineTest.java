package io.paceline.wan.engine;

import static io.paceline.wan.engine.GatewayFixture.DIRECTORY;
import static io.paceline.wan.engine.GatewayFixture.PEER_BYTES;
import static io.paceline.wan.engine.GatewayFixture.WEB;
import static io.paceline.wan.engine.GatewayFixture.listed;
import static io.paceline.wan.engine.GatewayFixture.member;
import static io.paceline.wan.engine.GatewayFixture.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.common.memory.HeapShare;
import io.paceline.gossip.cluster.Member;
import io.paceline.testing.Promise;
import io.paceline.testing.WireDocument;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.GatewayFixture.Peer;
import io.paceline.wan.engine.TopicName.Purpose;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unavailable;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import io.paceline.wan.engine.WanMessage.Withdrawal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WanEngineTest {
  private final GatewayFixture gateway = new GatewayFixture();
  private final Peer west = gateway.linkToWest();

  @Test
  @Promise("X3")
  void a_subscriber_with_a_copy_waits_for_a_request_that_was_sent_after_its_own() {
    west.update(WEB, false, encoded("web", "a"));
    Peer first = subscriber(true);
    Peer second = subscriber(true);
    assertThat(subscriber(false).received(Update.class)).hasSize(1);
    assertThat(first.received(Update.class)).isEmpty();

    west.update(WEB, false, Map.of());
    assertThat(first.received(Update.class)).hasSize(1);
    assertThat(second.received(Update.class)).isEmpty();

    west.update(WEB, false, Map.of());
    assertThat(second.received(Update.class)).hasSize(1);
  }

  @Test
  void the_parts_of_an_update_take_effect_together() {
    west.update(WEB, true, encoded("web", "a"));
    assertThat(shown()).isEmpty();
    assertThat(imports().service("web").freshness()).isEqualTo(WanEngine.PENDING);

    west.update(WEB, false, encoded("web", "b"));
    assertThat(shown()).containsExactly("a", "b");
    assertThat(imports().service("web").freshness()).isEqualTo(Freshness.CURRENT);
  }

  @Test
  @Promise({"W2", "X4"})
  void a_name_that_is_not_exported_is_absent_without_a_subscription() {
    for (int i = 0; i < 20_000; i++) {
      gateway.engine.onImports(gateway.nowNanos, Map.of("local" + i, true));
    }

    assertThat(imports().service("local7").isAbsent()).isTrue();
    assertThat(west.received(Subscribe.class))
        .extracting(Subscribe::topic)
        .containsExactly(DIRECTORY, WEB);
  }

  @Test
  @Promise("X4")
  void an_exported_service_and_the_lists_are_unknown_until_they_are_imported() {
    west.update(WEB, false, encoded("web", "a"));
    west.update(DIRECTORY, false, listed("db"));
    assertThat(imports().service("db").isUnknown()).isTrue();
    assertThat(imports().freshness().isUnknown()).isTrue();

    gateway.engine.onScan(gateway.nowNanos, true);
    assertThat(imports().freshness().isUnknown()).isTrue();

    west.update(scanOf("web"), false, encoded("web", "a"));
    west.update(scanOf("db"), false, encoded("db", "b"));
    assertThat(shown()).containsExactly("b", "a");
    assertThat(imports().freshness()).isEqualTo(Freshness.CURRENT);

    west.update(DIRECTORY, false, listed("new"));
    assertThat(imports().freshness()).as("a change in transit").isEqualTo(Freshness.CURRENT);
  }

  @Test
  @Promise("L6")
  void a_service_beyond_the_limit_is_unknown_and_counted() {
    sendEndlessUpdate();

    assertThat(imports().service("web").isUnknown()).isTrue();
    assertThat(imports().service("web").freshness().reason()).contains("limit");
    assertThat(gateway.engine.status(gateway.nowNanos).limitsReached()).isEqualTo(1);
  }

  @Test
  @Promise("X6")
  void a_catalog_that_is_not_current_removes_nothing_and_replaces_no_copy() {
    TopicName exported = topic("east", "web", "west");
    SnapshotBuilder catalog = new SnapshotBuilder();
    catalog.put(entry("east", "web", "a"));
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    west.deliver(new Subscribe(exported, 1, false, 0));

    catalog.remove("web", "node", "a");
    catalog.freshness(Cause.UNAVAILABLE.stale(gateway.nowNanos, "cut off"));
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    Peer south = gateway.linkTo("south");
    south.deliver(new Subscribe(exported, 1, true, 7));
    gateway.advance(Duration.ofSeconds(1));
    assertThat(west.received(Update.class).get(1))
        .matches(update -> !update.complete() && update.removed().isEmpty());
    assertThat(south.received(Update.class)).isEmpty();
    assertThat(south.received(Unavailable.class))
        .containsExactly(new Unavailable(exported, 1, Unavailable.Reason.NOT_YET));
    assertThat(west.received(Route.class))
        .anyMatch(route -> route.datacenter().equals("east") && !route.isCurrent());

    catalog.freshness(Freshness.CURRENT);
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    assertThat(west.received(Update.class).get(2).removed()).containsExactly("node\na");
    assertThat(south.received(Update.class)).hasSize(1);
  }

  @Test
  void a_change_of_the_catalog_costs_a_directory_only_the_changed_services() {
    SnapshotBuilder catalog = new SnapshotBuilder();
    IntStream.range(0, 1_000).forEach(i -> catalog.put(entry("east", "s" + i, "a")));
    List<String> read = new ArrayList<>();
    gateway.engine.onCatalog(gateway.nowNanos, new RecordingSnapshot(catalog.snapshot(), read));
    west.deliver(new Subscribe(TopicName.directory("east", "west"), 1, false, 0));
    int updates = west.received(Update.class).size();
    read.clear();

    catalog.remove("s7", "node", "a");
    catalog.put(entry("east", "New", "a"));
    gateway.engine.onCatalog(gateway.nowNanos, new RecordingSnapshot(catalog.snapshot(), read));

    assertThat(read).containsExactly("new", "s7");
    assertThat(west.received(Update.class).get(updates).entries()).containsOnlyKeys("new");
    assertThat(west.received(Update.class).get(updates).removed()).containsExactly("s7");
  }

  /** A snapshot wrapper that records which services are looked up. */
  private record RecordingSnapshot(CatalogSnapshot catalog, List<String> read)
      implements CatalogSnapshot {
    @Override
    public ServiceView service(String name) {
      read.add(name);
      return catalog.service(name);
    }

    @Override
    public long version() {
      return catalog.version();
    }

    @Override
    public Freshness freshness() {
      return catalog.freshness();
    }

    @Override
    public Collection<ServiceView> services() {
      return catalog.services();
    }

    @Override
    public Optional<NodeEntry> node(String name) {
      return catalog.node(name);
    }

    @Override
    public Collection<NodeEntry> nodes() {
      return catalog.nodes();
    }
  }

  @Test
  @Promise("X1")
  void the_last_user_of_a_topic_ends_its_subscription() {
    Peer member = subscriber(false);
    gateway.engine.onImports(gateway.nowNanos, Map.of("web", false));
    assertThat(west.received(Unsubscribe.class)).isEmpty();

    gateway.engine.onClosed(gateway.nowNanos, member, "reset");
    assertThat(west.received(Unsubscribe.class)).containsExactly(new Unsubscribe(WEB));
  }

  @Test
  void a_service_stays_subscribed_when_the_directory_drops_it() {

    gateway.engine.onImports(gateway.nowNanos, Map.of("db", true));
    west.update(DIRECTORY, false, listed("db"));
    west.update(topic("west", "db", "east"), false, encoded("db", "a"));

    west.update(DIRECTORY, false, Map.of(), "db");

    assertThat(shown()).as("only its own topic removes an instance").containsExactly("a");
  }

  @Test
  void a_peer_cannot_inject_another_service_or_update_another_links_topic() {
    west.update(WEB, false, encoded("db", "a"));
    long serial = west.received(Subscribe.class).get(1).serial();
    gateway
        .linkTo("south")
        .deliver(
            new Update(
                WEB,
                serial,
                true,
                false,
                true,
                OptionalLong.empty(),
                encoded("web", "b"),
                List.of()));

    assertThat(shown()).isEmpty();
    assertThat(gateway.warnings).singleElement().asString().contains("another service");
  }

  @Test
  @Promise("L6")
  void an_endless_update_is_rejected_and_the_copy_stays() {
    west.update(WEB, false, encoded("web", "a"));
    sendEndlessUpdate();

    assertThat(west.received(Unsubscribe.class)).hasSize(1);
    assertThat(gateway.warnings).singleElement().asString().contains("over the memory limit");
    assertThat(shown()).containsExactly("a");

    for (int second = 0; second < 60; second++) {
      west.deliver(new Heartbeat(false, 0, 0));
      gateway.advance(Duration.ofSeconds(1));
    }
    west.update(WEB, false, encoded("web", "b"));
    assertThat(shown()).containsExactly("a", "b");
  }

  @Test
  @Promise("L6")
  void routes_and_links_are_limited() {
    for (int i = 0; i <= WanLimits.DATACENTERS; i++) {
      west.deliver(GatewayFixture.route("dc" + i, List.of(new Hop(7, "dc" + i))));
    }
    for (int i = 0; i < WanLimits.GATEWAY_LINKS; i++) {
      gateway.open("south", true);
    }

    assertThat(gateway.engine.datacenters()).hasSize(2);
    assertThat(gateway.engine.status(gateway.nowNanos).links()).hasSize(WanLimits.GATEWAY_LINKS);
    assertThat(gateway.warnings).hasSize(2);
  }

  @Test
  @Promise("L6")
  void every_subscription_gets_a_response_even_if_it_does_not_fit() {
    int tooMany = PEER_BYTES / 700;
    for (int i = 0; i < tooMany; i++) {
      west.deliver(new Subscribe(topic("unknown", "s" + i, "east"), i, false, 0));
    }

    assertThat(west.received(Unavailable.class))
        .hasSize(tooMany)
        .extracting(Unavailable::reason)
        .startsWith(Unavailable.Reason.NOT_YET)
        .endsWith(Unavailable.Reason.LIMIT);
  }

  @Test
  void a_limit_on_the_route_is_passed_on_and_the_request_is_retried() {
    Peer member = subscriber(false);
    long serial = west.received(Subscribe.class).get(1).serial();

    west.deliver(new Unavailable(WEB, serial, Unavailable.Reason.LIMIT));
    assertThat(imports().service("web").freshness()).isEqualTo(ImportedServices.AT_LIMIT);
    assertThat(member.received(Unavailable.class))
        .containsExactly(new Unavailable(WEB, 1, Unavailable.Reason.LIMIT));

    trickle(60);
    west.update(WEB, false, encoded("web", "a"));
    assertThat(shown()).containsExactly("a");
  }

  @Test
  @Promise("X4")
  void a_scan_that_fills_its_memory_leaves_lookups_all_of_theirs() {
    gateway.engine.onScan(gateway.nowNanos, true);
    for (int i = 0; i < 100; i++) {
      west.update(DIRECTORY, false, listed("s" + i));
    }
    long room = gateway.heap.open(HeapShare.WAN_TOPICS).limit();
    Peer member = gateway.open("east", false);
    for (int i = 0; i < 100; i++) {
      member.deliver(new Subscribe(scanOf("s" + i), 1, false, 0));
      west.update(scanOf("s" + i), false, large("s" + i, i));
    }

    assertThat(imports().freshness()).isEqualTo(ImportedServices.AT_LIMIT);
    assertThat(gateway.heap.open(HeapShare.WAN_TOPICS).limit()).isEqualTo(room);
    west.update(WEB, false, large("web", 100));
    assertThat(imports().service("web").entries()).hasSize(1);
  }

  @Test
  @Promise("X1")
  void a_transfer_that_makes_progress_is_neither_timed_out_nor_requested_again() {
    west.update(WEB, true, encoded("web", "a"));
    trickle(120);
    subscriber(true);
    assertThat(west.received(Subscribe.class)).extracting(Subscribe::topic).containsOnlyOnce(WEB);
    assertThat(imports().service("web").freshness()).isEqualTo(WanEngine.PENDING);

    west.update(WEB, false, encoded("web", "b"));
    assertThat(shown()).containsExactly("a", "b");
    assertThat(west.received(Unsubscribe.class)).isEmpty();
  }

  @Test
  @Promise("X3")
  void a_repeated_request_is_answered_without_a_second_transfer() {
    west.update(WEB, false, encoded("web", "a"));
    Peer member = subscriber(false);

    member.deliver(new Subscribe(WEB, 2, true, 0));
    west.update(WEB, false, Map.of());

    assertThat(member.received(Update.class))
        .last()
        .matches(update -> update.serial() == 2 && !update.whole() && update.entries().isEmpty());
  }

  @Test
  @Promise("L6")
  void a_flapping_route_does_not_flood_the_log_and_its_last_state_is_logged() {
    Route route = GatewayFixture.route("west", List.of(new Hop(1, "west")));
    for (int i = 0; i < 100; i++) {
      west.deliver(route);
      gateway.advance(Duration.ofMillis(50));
      west.deliver(new Withdrawal("west", OptionalLong.of(0), route.pool()));
      gateway.advance(Duration.ofMillis(50));
    }
    trickle(6);

    assertThat(gateway.events).hasSizeLessThan(6).last().asString().contains("west is unreachable");
  }

  @Test
  void the_timeout_of_a_link_follows_its_round_trip() {
    Peer far = gateway.linkTo("south");
    far.deliver(new Heartbeat(false, 0, Duration.ofMillis(400).toNanos()));

    gateway.advance(Duration.ofSeconds(7));
    assertThat(west.closed).isTrue();
    assertThat(far.closed).isFalse();
    gateway.advance(Duration.ofSeconds(1));
    assertThat(far.closed).isTrue();
  }

  @Test
  void a_congested_link_gets_only_the_latest_copy_and_lookups_before_scans() {
    west.writable = false;
    west.deliver(
        new Subscribe(
            new TopicName("east", Optional.of("web"), "west", Purpose.SCAN), 1, false, 0));
    west.deliver(new Subscribe(topic("east", "web", "west"), 2, false, 0));
    SnapshotBuilder catalog = new SnapshotBuilder();
    for (String id : List.of("a", "b")) {
      catalog.replace("web", List.of(entry("east", "web", id)));
      gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    }

    west.writable = true;
    gateway.engine.onWritable(gateway.nowNanos, west);

    assertThat(west.received(Update.class))
        .allSatisfy(update -> assertThat(update.entries()).containsOnlyKeys("node\nb"))
        .extracting(Update::serial)
        .containsExactly(2L, 1L);
  }

  @Test
  void a_peer_that_sends_but_never_reads_is_dropped() {
    west.writable = false;
    west.deliver(new Subscribe(topic("east", "web", "west"), 1, false, 0));

    trickle(59);
    assertThat(west.closed).isFalse();
    trickle(2);
    assertThat(west.closed).isTrue();
  }

  @Test
  void a_gateway_forwards_the_fields_of_a_later_release() {
    byte[] known = EntryCodec.encode(entry("west", "web", "a")).toByteArray();
    Map<String, Bytes> later =
        Map.of("node\na", Bytes.wrap(Arrays.copyOf(known, known.length + 1)));
    west.update(WEB, false, later);

    assertThat(subscriber(false).received(Update.class).get(0).entries()).isEqualTo(later);
  }

  @Test
  void an_import_that_ends_during_a_transfer_releases_all_its_memory() {
    gateway.engine.onImports(gateway.nowNanos, Map.of("web", false));
    long free = gateway.heap.unchargedBytes();
    gateway.engine.onImports(gateway.nowNanos, Map.of("web", true));
    west.update(WEB, false, large("web", 1));
    west.update(WEB, true, large("web", 1));
    west.update(WEB, true, large("web", 2));
    west.update(WEB, true, encoded("web", "i2"), "node\ni1");

    gateway.engine.onImports(gateway.nowNanos, Map.of("web", false));

    assertThat(gateway.heap.unchargedBytes()).isEqualTo(free);
  }

  @Test
  @Promise("L8")
  void imports_are_charged_by_their_decoded_size() {
    // These updates total only 300 kB on the wire but are much larger once decoded.
    for (int i = 0; i < 10; i++) {
      List<String> tags = Collections.nCopies(15_000 + i, "a");
      west.update(WEB, true, encoded(ServiceInstance.builder("web").id("i" + i).tags(tags)));
    }

    assertThat(gateway.warnings).singleElement().asString().contains("over the memory limit");
  }

  @Test
  void a_route_is_ignored_if_a_further_hop_would_exceed_the_limit() {
    for (int hops : new int[] {WanLimits.HOPS - 1, WanLimits.HOPS}) {
      west.deliver(GatewayFixture.route("west", Collections.nCopies(hops, new Hop(7, "west"))));
      assertThat(gateway.west().freshness().isCurrent()).isEqualTo(hops < WanLimits.HOPS);
    }
  }

  @Test
  @Promise("L6")
  void an_instance_that_is_too_large_is_not_exported() {
    NodeEntry large =
        NodeEntry.builder("node", "10.0.0.1", "east")
            .meta(Map.of("large", "x".repeat(WanLimits.ENTRY_BYTES)))
            .build();
    SnapshotBuilder catalog = new SnapshotBuilder();
    catalog.put(entry("east", "web", "a"));
    catalog.put(ServiceEntry.of(entry("east", "web", "b").instance(), large));
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());

    west.deliver(new Subscribe(topic("east", "web", "west"), 1, false, 0));

    assertThat(west.received(Update.class).get(0).entries()).containsOnlyKeys("node\na");
    assertThat(gateway.warnings).singleElement().asString().contains("not exporting instance b");
  }

  @Test
  @Promise("L8")
  void an_export_that_outgrows_its_memory_is_rejected_until_there_is_room() {
    GatewayFixture small = new GatewayFixture(1 << 20, "west");
    Peer reader = small.linkTo("west");
    TopicName web = topic("east", "web", "west");
    reader.deliver(new Subscribe(web, 1, false, 0));
    SnapshotBuilder catalog = new SnapshotBuilder();
    IntStream.range(0, 2_000).forEach(i -> catalog.put(entry("east", "web", "i" + i)));

    small.engine.onCatalog(small.nowNanos, catalog.snapshot());
    assertThat(reader.received(Unavailable.class))
        .containsExactly(new Unavailable(web, 1, Unavailable.Reason.LIMIT));

    reader.deliver(new Unsubscribe(web));
    catalog.replace("web", List.of(entry("east", "web", "a")));
    small.engine.onCatalog(small.nowNanos, catalog.snapshot());
    reader.deliver(new Subscribe(web, 2, true, 0));
    assertThat(reader.received(Update.class).get(1).entries()).containsOnlyKeys("node\na");
  }

  @Test
  void the_join_addresses_and_exports_of_a_pool_are_limited() {
    List<String> names =
        IntStream.rangeClosed(0, WanLimits.EXPORTS).mapToObj(i -> "n" + i).toList();
    Member member = member("a", "east", WanConfig.builder().join(names).exports(names).build());

    LanPool pool = new LanPool(member, List.of(member));

    assertThat(pool.joins()).hasSize(WanLimits.JOINS);
    assertThat(pool.exports()).hasSize(WanLimits.EXPORTS);
  }

  @Test
  void an_unknown_message_is_ignored_and_an_invalid_one_closes_the_link() {
    gateway.engine.onMessage(gateway.nowNanos, west, Bytes.wrap(new byte[] {99}));
    assertThat(west.closed).isFalse();

    gateway.engine.onMessage(gateway.nowNanos, west, Bytes.wrap(new byte[] {4}));
    assertThat(west.closed).isTrue();
  }

  @Test
  void members_of_another_datacenter_in_the_same_pool_are_not_exported() {
    SnapshotBuilder catalog = new SnapshotBuilder();
    catalog.put(entry("east", "web", "a"));
    catalog.put(entry("north", "web", "b"));
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());

    west.deliver(new Subscribe(topic("east", "web", "west"), 1, false, 0));

    assertThat(west.received(Update.class).get(0).entries()).containsOnlyKeys("node\na");
  }

  @Test
  void only_candidates_with_an_external_source_are_elected_if_the_datacenter_has_one() {
    WanConfig plain = WanConfig.builder().candidate(true).build();
    WanConfig external = plain.toBuilder().externalSource(true).build();
    List<Member> members =
        List.of(
            member("a", "east", plain),
            member("b", "east", external),
            member("c", "north", external));

    assertThat(new LanPool(members.get(0), members).gateways())
        .extracting(Gateway::name)
        .containsExactly("b");
  }

  @Test
  void a_subscription_has_the_documented_bytes() {
    assertThat(
            HexFormat.of().formatHex(WanCodec.encode(new Subscribe(WEB, 7, true, 0)).toByteArray()))
        .isEqualTo(WireDocument.example("Example subscription"));
  }

  private void sendEndlessUpdate() {
    for (int i = 0; i <= PEER_BYTES / 40_000; i++) {
      west.update(WEB, true, large("web", i));
    }
  }

  /** Advances time while bytes trickle in from "west" without ever completing a message. */
  private void trickle(int seconds) {
    for (int second = 0; second < seconds; second++) {
      gateway.engine.onProgress(gateway.nowNanos, west);
      gateway.advance(Duration.ofSeconds(1));
    }
  }

  private static TopicName scanOf(String service) {
    return new TopicName("west", Optional.of(service), "east", Purpose.SCAN);
  }

  /**
   * Returns an encoded 40 kB instance. Its metadata is unique to {@code number}, so it can't be
   * shared between instances.
   */
  private static Map<String, Bytes> large(String service, int number) {
    return encoded(
        ServiceInstance.builder(service)
            .id("i" + number)
            .meta(Map.of("m", number + "x".repeat(40_000))));
  }

  private CatalogSnapshot imports() {
    return gateway.west().catalog();
  }

  private Peer subscriber(boolean fresh) {
    Peer member = gateway.open("east", false);
    member.deliver(new Subscribe(WEB, 1, fresh, 0));
    return member;
  }

  private static ServiceEntry entry(String datacenter, String service, String id) {
    return ServiceEntry.of(
        ServiceInstance.builder(service).port(0).id(id).node("node").build(),
        NodeEntry.builder("node", "10.0.0.1", datacenter).build());
  }

  private static Map<String, Bytes> encoded(String service, String id) {
    return encoded(ServiceInstance.builder(service).id(id));
  }

  private static Map<String, Bytes> encoded(ServiceInstance.Builder instance) {
    ServiceEntry entry =
        ServiceEntry.of(
            instance.port(0).build(), NodeEntry.builder("node", "10.0.0.1", "west").build());
    return Map.of(EntryCodec.key(entry), EntryCodec.encode(entry));
  }

  private List<String> shown() {
    return gateway.engine.datacenters().stream()
        .flatMap(each -> each.catalog().services().stream())
        .flatMap(view -> view.entries().stream())
        .map(entry -> entry.instance().id())
        .toList();
  }
}
