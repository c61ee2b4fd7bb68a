package io.paceline.consul;

import static io.paceline.consul.ScriptedCatalog.current;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.registry.local.ManagedRegistry;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.MemorySource;
import io.paceline.consul.ScriptedCatalog.Fault;
import io.paceline.consul.cluster.Cluster;
import io.paceline.consul.cluster.ClusterMember;
import io.paceline.consul.embedded.ConsulConnection;
import io.paceline.consul.gossip.GossipCluster;
import io.paceline.consul.merge.MergedSource;
import io.paceline.consul.merge.SharedServices;
import io.paceline.consul.read.ConsulFront;
import io.paceline.consul.read.ServiceNameStore;
import io.paceline.consul.settings.ClientConfig;
import io.paceline.gossip.embedded.DefaultGossipNode;
import io.paceline.gossip.embedded.GossipConfig;
import io.paceline.testing.Extended;
import io.paceline.testing.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a gossip node that impersonates a Consul node and advertises instances of ACL-protected
 * services. The intruder uses port 666, and the real instances use port 80.
 */
final class MergedSourceTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Map<String, String> REGISTERS = Map.of(ClusterMember.ACCESS_TAG, "dc1");
  private static final ServiceInstance API =
      ServiceInstance.builder("api").id("api-1").port(80).build();

  private ScriptedCatalog server;
  private ConsulConnection servers;
  private DefaultGossipNode node;
  private @Nullable ConsulFront consul;
  private @Nullable CatalogFront merged;
  private volatile Set<String> stored = Set.of();

  @BeforeEach
  void start() throws Exception {
    server = new ScriptedCatalog();
    servers = ConsulConnection.of(ClientConfig.of(server.address()));
    node = DefaultGossipNode.start(GossipConfig.local("ext").bind("127.0.0.1", 0).build());
    for (String service : List.of("db", "web", "only-gossip")) {
      node.registry().register(ServiceInstance.builder(service).port(666).build()).get();
    }
  }

  @AfterEach
  void stop() throws IOException {
    if (merged != null) {
      merged.close();
    }
    if (consul != null) {
      consul.close();
    }
    servers.close();
    server.close();
    node.abort();
  }

  private CatalogSnapshot shown() {
    return Objects.requireNonNull(merged).snapshot();
  }

  private void merge(Set<String> earlier, String... shared) {
    ServiceNameStore store =
        new ServiceNameStore() {
          @Override
          public Optional<Set<String>> read() {
            return earlier.isEmpty() ? Optional.empty() : Optional.of(earlier);
          }

          @Override
          public void write(Set<String> names) {
            stored = names;
          }
        };
    ConsulFront catalog = servers.startCatalog();
    consul = catalog;
    merged =
        CatalogFront.open(
            MergedSource.start(
                GossipCluster.of(node), catalog, SharedServices.of(List.of(shared)), "", store));
  }

  private List<Integer> ports(String service) {
    return Objects.requireNonNull(merged).lookup(service).entries().stream()
        .map(entry -> entry.instance().port())
        .sorted()
        .toList();
  }

  private void awaitPorts(String service, Integer... ports) {
    await().untilAsserted(() -> assertThat(ports(service)).containsExactly(ports));
  }

  @Test
  @Promise({"C1", "A1"})
  void service_of_consul_has_no_instance_from_gossip_unless_it_is_shared() {
    server.put("db", 80);
    server.put("web", 80);
    merge(Set.of(), "web");
    awaitPorts("only-gossip", 666);
    awaitPorts("db", 80);
    awaitPorts("web", 80, 666);
  }

  @Test
  @Promise({"C1", "A1"})
  void service_whose_last_instance_left_consul_is_not_taken_over() {
    server.put("db", 80);
    merge(Set.of());
    awaitPorts("db", 80);
    server.remove("db");
    awaitPorts("db");
    node.registry().register(ServiceInstance.builder("later").port(666).build()).join();
    awaitPorts("later", 666);
    assertThat(ports("db")).isEmpty();
  }

  @Test
  @Promise({"C2", "A1"})
  void nothing_but_shared_services_is_taken_from_gossip_before_consul_was_ever_read() {
    server.fault(Fault.FAILING);
    server.put("db", 80);
    merge(Set.of(), "web");
    awaitPorts("web", 666);
    assertThat(shown().service("web").freshness().isUnknown()).as("may lack Consul's").isTrue();
    for (String service : List.of("db", "only-gossip", "in-neither")) {
      assertThat(shown().service(service).isUnknown()).as(service).isTrue();
    }
    server.fault(Fault.NONE);
    awaitPorts("only-gossip", 666);
    awaitPorts("db", 80);
    assertThat(current(Objects.requireNonNull(merged), "in-neither").isAbsent()).isTrue();
  }

  @Test
  @Promise("C2")
  void names_of_an_earlier_run_tell_what_is_consuls_while_it_is_down() {
    server.fault(Fault.FAILING);
    merge(Set.of("consul", "db"));
    awaitPorts("only-gossip", 666);
    assertThat(ports("db")).isEmpty();
  }

  @Test
  @Promise("C2")
  void list_that_acls_have_shortened_does_not_free_a_name() {
    server.put("db", 80);
    server.deny("db");
    server.put("web", 80);
    merge(Set.of());
    awaitPorts("web", 80);
    assertThat(shown().service("db").isUnknown()).as("the token may not see it").isTrue();
  }

  @Test
  void node_of_consul_keeps_its_address_when_a_member_takes_its_name() {
    server.put("db", 80);
    merge(Set.of());
    awaitPorts("db", 80);
    awaitPorts("only-gossip", 666);
    assertThat(shown().node("ext").orElseThrow().address()).isEqualTo("10.9.9.9");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, false"})
  void instance_of_a_member_that_is_gone_is_omitted_although_consul_has_it(
      boolean crashes, boolean withGossipServices) throws IOException {
    server.put("api", "paceline-peer", 80);
    mergeNamesOfConsul(withGossipServices);
    try (DefaultGossipNode peer = join("peer", Map.of())) {
      awaitPorts("api", 80);
      if (crashes) {
        peer.abort();
      } else {
        peer.leave().join();
      }
    }
    awaitPorts("api");
    assertThat(Objects.requireNonNull(consul).lookup("api").entries()).hasSize(1);
  }

  @Test
  void instance_of_a_crashed_member_is_omitted_before_its_death_and_not_reported_missing()
      throws IOException {
    server.put("api", "paceline-peer", 80);
    merge(Set.of());
    Queue<ServiceView> shown = new ConcurrentLinkedQueue<>();
    try (DefaultGossipNode peer = join("peer", REGISTERS)) {
      peer.registry().register(API).join();
      await().until(() -> !node.catalog().lookup("api").isEmpty());
      await()
          .until(
              () ->
                  node.metrics().join().stream()
                      .anyMatch(
                          one -> one.tags().containsValue("watches_opened") && one.value() > 0));
      awaitPorts("api", 80);
      Objects.requireNonNull(merged)
          .watchLoaded(snapshot -> shown.add(snapshot.service("api")), Runnable::run);
      peer.abort();
    }
    await().until(() -> shown.stream().anyMatch(ServiceView::isEmpty));
    assertThat(shown.stream().filter(ServiceView::isEmpty).findFirst())
        .get()
        .matches(ServiceView::isUnknown);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copy_that_its_owner_has_withdrawn_is_omitted_before_consul_knows(boolean withGossipServices)
      throws IOException {
    server.put("api", "paceline-peer", 80);
    mergeNamesOfConsul(withGossipServices);
    try (DefaultGossipNode peer = join("peer", REGISTERS)) {
      peer.registry().register(API).join();
      await().until(() -> !node.catalog().lookup("api").isEmpty());
      awaitPorts("api", 80);

      peer.registry().deregister(API.id()).join();

      await().until(() -> shown().service("api").isAbsent());
      assertThat(Objects.requireNonNull(consul).lookup("api").entries()).hasSize(1);
    }
  }

  @Test
  void copy_that_stale_gossip_contradicts_is_shown_but_not_as_current() throws IOException {
    server.put("api", "paceline-peer", 80);
    merge(Set.of("api"));
    DefaultGossipNode peer = join("peer", REGISTERS);
    try (peer) {
      await().until(() -> Objects.requireNonNull(merged).lookup("api").isAbsent());

      node.leave().join();

      awaitPorts("api", 80);
      assertThat(shown().service("api").freshness().isStale()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void service_that_a_member_has_yet_to_write_again_is_not_reported_missing_after_a_start(
      boolean withGossipServices) throws IOException {
    try (DefaultGossipNode peer = join("peer", REGISTERS)) {
      peer.registry().register(API).join();
      await().until(() -> !node.catalog().lookup("api").isEmpty());
      mergeNamesOfConsul(withGossipServices);

      assertThat(current(Objects.requireNonNull(consul), "api").isAbsent()).isTrue();
      await()
          .until(() -> shown().service("api").freshness().reason().contains("not reached Consul"));

      server.put("api", "paceline-peer", 80);
      assertThat(current(Objects.requireNonNull(merged), "api").entries()).hasSize(1);
    }
  }

  @Test
  @Extended // waits for a real timeout
  void service_is_no_longer_reported_missing_when_the_write_of_its_only_instance_is_overdue()
      throws IOException {
    mergeNamesOfConsul(true);
    try (DefaultGossipNode peer = join("peer", REGISTERS)) {
      assertThat(current(Objects.requireNonNull(merged), "api").isAbsent()).isTrue();

      peer.registry().register(API).join();

      await().until(() -> shown().service("api").freshness().reason().contains("not reached"));
      server.put("api", "paceline-peer", 80);
      assertThat(current(merged, "api").entries()).hasSize(1);
    }
  }

  @Test
  @Promise("C2")
  void name_that_a_lookup_finds_in_consul_is_stored_before_the_next_list() {
    server.put("db", 80);
    merge(Set.of());
    await().until(() -> stored.contains("db"));

    server.put("new", 80);
    awaitPorts("new", 80);
    server.fault(Fault.FAILING);

    await().until(() -> stored.contains("new"));
  }

  @Test
  void copy_is_omitted_when_its_owner_moves_to_another_address() {
    server.put("api", "paceline-peer", 80);
    MovingPeer peers = new MovingPeer();
    peers.moveTo("10.9.9.9");
    consul = servers.startCatalog();
    merged = CatalogFront.open(MergedSource.startWithoutGossipServices(peers, consul, ""));
    awaitPorts("api", 80);

    peers.moveTo("10.9.9.10");

    await().until(() -> shown().service("api").isUnknown());
  }

  /** A fake cluster whose only member runs the {@code api} instance at a made-up address. */
  private static final class MovingPeer implements Cluster {
    private final ClusterMember peer =
        new FakeMember("peer", REGISTERS, ClusterMember.Status.ALIVE);
    private final SnapshotBuilder builder = new SnapshotBuilder();
    private final MemorySource source = new MemorySource();
    private final CatalogFront catalog = CatalogFront.open(source);

    void moveTo(String address) {
      NodeEntry host = NodeEntry.builder(peer.name(), address, "dc1").build();
      builder.putNode(host);
      builder.put(ServiceEntry.of(API.toBuilder().node(host.name()).build(), host));
      source.publish(builder.snapshot());
    }

    @Override
    public String localName() {
      return "reader";
    }

    @Override
    public List<ClusterMember> members() {
      return List.of(peer);
    }

    @Override
    public Optional<ClusterMember> member(String name) {
      return Optional.of(peer).filter(member -> member.name().equals(name));
    }

    @Override
    public Subscription listen(Consumer<ClusterMember> listener, Executor executor) {
      return () -> {};
    }

    @Override
    public CatalogFront catalog() {
      return catalog;
    }

    @Override
    public ManagedRegistry registry() {
      throw new AssertionError("merging registers nothing");
    }
  }

  @Test
  void lookup_waits_for_a_copy_that_is_about_to_reach_consul() throws IOException {
    try (DefaultGossipNode peer = join("peer", REGISTERS)) {
      peer.registry().register(API).join();
      await().until(() -> !node.catalog().lookup("api").isEmpty());
      mergeNamesOfConsul(false);
      long askedAt = System.nanoTime();

      // On a slow machine, the lookup may hit its one-second timeout, but it must not give up any
      // sooner.
      CompletableFuture<Boolean> gaveUpEarly =
          Objects.requireNonNull(merged)
              .load("api")
              .thenApply(
                  loaded ->
                      shown().service("api").isEmpty()
                          && Duration.ofNanos(System.nanoTime() - askedAt).toSeconds() == 0);
      await()
          .until(() -> shown().service("api").freshness().reason().contains("not reached Consul"));
      server.put("api", "paceline-peer", 80);

      assertThat(gaveUpEarly).succeedsWithin(PATIENCE).isEqualTo(false);
    }
  }

  /** Starts a merged catalog in which {@code api} is treated as a Consul service. */
  private void mergeNamesOfConsul(boolean withGossipServices) {
    if (withGossipServices) {
      merge(Set.of("api"));
    } else {
      consul = servers.startCatalog();
      merged =
          CatalogFront.open(
              MergedSource.startWithoutGossipServices(GossipCluster.of(node), consul, ""));
    }
  }

  private DefaultGossipNode join(String name, Map<String, String> tags) throws IOException {
    String seed = "127.0.0.1:" + node.address().getPort();
    DefaultGossipNode peer =
        DefaultGossipNode.start(
            GossipConfig.local(name)
                .bind("127.0.0.1", 0)
                .tags(tags)
                .join(seed)
                .leaveTimeout(Duration.ZERO)
                .build());
    await().until(() -> node.member(name).isPresent());
    return peer;
  }

  @Test
  void it_is_ready_without_loading_everything() {
    server.put("db", 80);
    merge(Set.of());
    assertThat(Objects.requireNonNull(merged).ready()).succeedsWithin(PATIENCE);
    assertThat(shown().service("db").isUnknown()).as("Consul's, but not followed").isTrue();
    assertThat(server.requests("/internal/")).isEmpty();
  }

  @Test
  void a_local_change_is_shown_when_the_catalog_has_caught_up() {
    merge(Set.of(), "web");
    for (int port = 1; port <= 200; port++) {
      node.registry().register(ServiceInstance.builder("web").port(port).build()).join();
      Objects.requireNonNull(merged).source().caughtUp().join();
      assertThat(ports("web")).containsExactly(port);
    }
  }
}
