package io.paceline.wan.engine;

import static io.paceline.wan.engine.GatewayFixture.DIRECTORY;
import static io.paceline.wan.engine.GatewayFixture.WEB;
import static io.paceline.wan.engine.GatewayFixture.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.gossip.cluster.Member;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import io.paceline.testing.WireDocument;
import io.paceline.wan.config.WanConfig;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.GatewayFixture.Peer;
import io.paceline.wan.engine.WanMessage.Gateway;
import io.paceline.wan.engine.WanMessage.Heartbeat;
import io.paceline.wan.engine.WanMessage.Hop;
import io.paceline.wan.engine.WanMessage.Route;
import io.paceline.wan.engine.WanMessage.Subscribe;
import io.paceline.wan.engine.WanMessage.Unsubscribe;
import io.paceline.wan.engine.WanMessage.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    west.update(DIRECTORY, false, Map.of("db", Bytes.utf8("1")));
    assertThat(imports().service("db").isUnknown()).isTrue();
    assertThat(imports().freshness().isUnknown()).isTrue();

    gateway.engine.onImports(gateway.nowNanos, Map.of("*", true));
    assertThat(imports().freshness().isUnknown()).isTrue();

    west.update(new TopicName("west", "db", "east"), false, encoded("db", "b"));
    assertThat(imports().freshness()).isEqualTo(Freshness.CURRENT);

    west.update(DIRECTORY, false, Map.of("new", Bytes.utf8("1")));
    assertThat(imports().freshness()).as("a change in transit").isEqualTo(Freshness.CURRENT);
  }

  @Test
  @Promise("L6")
  void a_service_beyond_the_limit_is_unknown_and_counted() {
    sendEndlessUpdate();

    assertThat(imports().service("web").isUnknown()).isTrue();
    assertThat(imports().service("web").freshness().reason()).contains("limit");
    assertThat(gateway.engine.status().limitsReached()).isEqualTo(1);
  }

  @Test
  @Promise("X6")
  void a_catalog_that_is_not_current_removes_nothing_and_replaces_no_copy() {
    TopicName exported = new TopicName("east", "web", "west");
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
    assertThat(west.received(Update.class).get(1).entries())
        .containsOnlyKeys(TopicContent.INCOMPLETE);
    assertThat(south.received(Update.class)).isEmpty();
    assertThat(west.received(Route.class))
        .anyMatch(route -> route.datacenter().equals("east") && route.isStale());

    catalog.freshness(Freshness.CURRENT);
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    assertThat(west.received(Update.class).get(2).entries()).containsEntry("node\na", Bytes.EMPTY);
    assertThat(south.received(Update.class)).hasSize(1);
  }

  @Test
  void a_change_of_the_catalog_costs_a_directory_only_the_changed_services() {
    SnapshotBuilder catalog = new SnapshotBuilder();
    IntStream.range(0, 1_000).forEach(i -> catalog.put(entry("east", "s" + i, "a")));
    List<String> read = new ArrayList<>();
    gateway.engine.onCatalog(gateway.nowNanos, new RecordingSnapshot(catalog.snapshot(), read));
    west.deliver(new Subscribe(new TopicName("east", TopicName.DIRECTORY, "west"), 1, false, 0));
    int updates = west.received(Update.class).size();
    read.clear();

    catalog.remove("s7", "node", "a");
    catalog.put(entry("east", "New", "a"));
    gateway.engine.onCatalog(gateway.nowNanos, new RecordingSnapshot(catalog.snapshot(), read));

    assertThat(read).containsExactly("new", "s7");
    assertThat(west.received(Update.class).get(updates).entries())
        .containsOnlyKeys("new", "s7")
        .containsEntry("s7", Bytes.EMPTY);
  }

  /** Notes the services that are looked up. */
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

    gateway.engine.onImports(gateway.nowNanos, Map.of("*", true));
    west.update(DIRECTORY, false, Map.of("db", Bytes.utf8("1")));
    west.update(new TopicName("west", "db", "east"), false, encoded("db", "a"));

    west.update(DIRECTORY, false, Map.of("db", Bytes.EMPTY));

    assertThat(shown()).as("only its own topic removes an instance").containsExactly("a");
  }

  @Test
  void a_peer_cannot_inject_another_service_or_update_another_links_topic() {
    west.update(WEB, false, encoded("db", "a"));
    long serial = west.received(Subscribe.class).get(1).serial();
    gateway.linkTo("south").deliver(new Update(WEB, serial, true, false, 0, encoded("web", "b")));

    assertThat(shown()).isEmpty();
    assertThat(gateway.warnings).singleElement().asString().contains("another service");
  }

  @Test
  @Promise("L6")
  void an_endless_update_is_rejected_and_the_copy_stays() {
    west.update(WEB, false, encoded("web", "a"));
    sendEndlessUpdate();

    assertThat(west.received(Unsubscribe.class)).hasSize(1);
    assertThat(gateway.warnings).singleElement().asString().contains("too little memory");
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
  @Extended
  void datacenters_links_and_topics_are_limited() {
    int tooMany = (int) (WanLimits.TOPICS_HEAP / 2 / 700);
    for (int i = 0; i < WanLimits.GATEWAY_LINKS; i++) {
      gateway.linkTo("dc" + i);
    }
    for (int i = 0; i < tooMany; i++) {
      west.deliver(new Subscribe(new TopicName("unknown", "s" + i, "east"), i, false, 0));
    }

    assertThat(gateway.engine.datacenters()).hasSize(WanLimits.DATACENTERS);
    assertThat(gateway.engine.status().links()).hasSize(WanLimits.GATEWAY_LINKS);
    assertThat(west.received(Update.class).size()).isBetween(tooMany / 2, tooMany - 1);

    assertThat(gateway.warnings).hasSize(3);
  }

  @Test
  @Promise("L8")
  void imports_are_charged_by_their_decoded_size() {
    NodeEntry node = NodeEntry.builder("n", "10.0.0.1", "west").build();
    ServiceInstance tagged =
        ServiceInstance.builder("web")
            .port(0)
            .node("n")
            .tags(Collections.nCopies(15_000, "a"))
            .build();
    Bytes value = EntryCodec.encode(ServiceEntry.of(tagged, node));
    for (int i = 0; i <= WanLimits.TOPICS_HEAP / 2 / (20L * value.size()); i++) {
      west.update(WEB, true, Map.of("n\n" + i, value));
    }

    assertThat(gateway.warnings).singleElement().asString().contains("too little memory");
  }

  @Test
  void a_route_is_ignored_if_a_further_hop_would_exceed_the_limit() {
    for (int hops : new int[] {WanLimits.HOPS - 1, WanLimits.HOPS}) {
      String name = "hops" + hops;
      west.deliver(GatewayFixture.route(name, Collections.nCopies(hops, new Hop(7, name))));
    }

    assertThat(gateway.engine.datacenters())
        .extracting(RemoteDatacenter::name)
        .containsExactly("hops5", "west");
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

    west.deliver(new Subscribe(new TopicName("east", "web", "west"), 1, false, 0));

    assertThat(west.received(Update.class).get(0).entries()).containsOnlyKeys("node\na");
    assertThat(gateway.warnings).singleElement().asString().contains("not exporting instance b");
  }

  @Test
  @Promise("L8")
  @Extended
  void an_export_that_outgrows_its_memory_is_incomplete_until_there_is_room() {
    int bytes = 40_000;
    NodeEntry node =
        NodeEntry.builder("node", "10.0.0.1", "east").meta(Map.of("m", "x".repeat(bytes))).build();
    SnapshotBuilder catalog = new SnapshotBuilder();
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    List<TopicName> topics =
        IntStream.rangeClosed(0, (int) (WanLimits.TOPICS_HEAP / 2 / bytes))
            .mapToObj(i -> new TopicName("east", "web", "reader" + i))
            .toList();
    topics.forEach(topic -> west.deliver(new Subscribe(topic, 1, false, 0)));
    assertThat(gateway.warnings).isEmpty();

    catalog.put(ServiceEntry.of(entry("east", "web", "a").instance(), node));
    gateway.engine.onCatalog(gateway.nowNanos, catalog.snapshot());
    TopicName last = topics.get(topics.size() - 1);
    assertThat(lastUpdate(last).entries()).containsOnlyKeys(TopicContent.INCOMPLETE);
    assertThat(gateway.warnings).singleElement().asString().contains("too little memory");

    topics.subList(0, topics.size() / 2).forEach(topic -> west.deliver(new Unsubscribe(topic)));
    gateway.advance(Duration.ofSeconds(1));
    assertThat(lastUpdate(last).entries())
        .containsKey("node\na")
        .containsEntry(TopicContent.INCOMPLETE, Bytes.EMPTY);
  }

  private Update lastUpdate(TopicName topic) {
    return west.received(Update.class).stream()
        .filter(update -> update.topic().equals(topic))
        .reduce((earlier, later) -> later)
        .orElseThrow();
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

    west.deliver(new Subscribe(new TopicName("east", "web", "west"), 1, false, 0));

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
        .isEqualTo(WireDocument.example("Example of a subscription"));
  }

  private void sendEndlessUpdate() {
    Bytes large = Bytes.wrap(new byte[40_000]);
    for (int i = 0; i <= WanLimits.TOPICS_HEAP / 2 / large.size(); i++) {
      west.update(WEB, true, Map.of("key" + i, large));
    }
  }

  private CatalogSnapshot imports() {
    return gateway.engine.datacenters().get(0).catalog();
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
    ServiceEntry entry = entry("west", service, id);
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
