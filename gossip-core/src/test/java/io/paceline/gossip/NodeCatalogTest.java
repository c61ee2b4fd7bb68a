package io.paceline.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CheckReport;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.catalog.internal.registry.RegisteredService;
import io.paceline.catalog.internal.registry.RegistryTransaction;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.internal.node.DefaultGossipNode;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.testing.Allocation;
import io.paceline.testing.Interop;
import io.paceline.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node's services appear to a peer, using real sockets. */
final class NodeCatalogTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration OFTEN = Duration.ofMillis(100);

  private final List<GossipNode> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    nodes.forEach(GossipNode::abort);
  }

  private GossipNode start(String name, Optional<Path> dataDirectory) throws IOException {
    GossipConfig.Builder config = GossipConfig.local(name).bind("127.0.0.1", 0);
    // Only agents persist their registrations.
    dataDirectory.ifPresent(directory -> config.dataDir(directory).agent(true));
    GossipNode node = DefaultGossipNode.start(config.build());
    nodes.add(node);
    return node;
  }

  private GossipNode peerOf(GossipNode node) throws IOException {
    GossipNode peer = start("peer", Optional.empty());
    peer.join(List.of("127.0.0.1:" + node.address().getPort())).join();
    return peer;
  }

  private static ServiceInstance web() {
    return ServiceInstance.builder("web").port(80).build();
  }

  private static void awaitHealth(GossipNode at, HealthStatus status, String output) {
    await()
        .until(
            () ->
                at.catalog().lookupRegistered("web").entries().stream()
                    .map(ServiceEntry::instance)
                    .anyMatch(
                        i -> i.health() == status && i.checks().get(0).output().contains(output)));
  }

  @Test
  void check_results_replicate_to_peers() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    GossipNode peer = peerOf(owner);
    int port = Ports.free();
    HealthCheck check = HealthCheck.tcp("127.0.0.1", port).interval(OFTEN).build();
    owner.registry().registerAsync(web(), check).join();
    awaitHealth(peer, HealthStatus.CRITICAL, "refused");

    ServerSocket listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    try (listener) {
      awaitHealth(peer, HealthStatus.PASSING, "accepted");
    }
    // Accept any output. Closing the listener resets any check connection still in its backlog, and
    // peers then keep that check's output for minutes because only status changes propagate
    // immediately.
    awaitHealth(peer, HealthStatus.CRITICAL, "");
  }

  @Test
  void a_service_reports_to_its_ttl_check() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    HealthCheck ttl = HealthCheck.ttl(Duration.ofMinutes(1)).build();
    owner.registry().registerAsync(web(), ttl).join();
    awaitHealth(owner, HealthStatus.CRITICAL, "");
    owner.registry().report("web", "ttl", CheckResult.warning("half full")).join();
    awaitHealth(owner, HealthStatus.WARNING, "half full");
    CompletableFuture<Void> wrong = owner.registry().report("web", "other", CheckResult.PASSING);
    assertThatThrownBy(wrong::get)
        .isInstanceOf(ExecutionException.class)
        .hasMessageContaining("no TTL check \"other\"");
  }

  @Test
  void a_service_that_is_critical_for_too_long_is_deregistered() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    HealthCheck check =
        HealthCheck.callback(() -> CheckResult.critical("gone"))
            .interval(OFTEN)
            .deregisterAfter(OFTEN)
            .build();
    owner.registry().registerAsync(web(), check).join();
    await().until(() -> owner.catalog().lookupRegistered("web").isEmpty());
    assertThat(owner.registry().registrations()).isEmpty();
  }

  @Test
  void results_and_changes_of_one_service_do_not_undo_each_other() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    HealthCheck ttl = HealthCheck.ttl(Duration.ofMinutes(1)).build();
    owner.registry().registerAsync(web(), ttl).join();
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      String tag = "t" + i;
      HealthStatus status = i % 2 == 0 ? HealthStatus.WARNING : HealthStatus.PASSING;
      all.add(owner.registry().report("web", "ttl", CheckResult.of(status, tag)));
      all.add(
          owner
              .registry()
              .update(
                  "web",
                  old -> {
                    List<String> tags = new ArrayList<>(old.tags());
                    tags.add(tag);
                    return old.toBuilder().tags(tags).build();
                  }));
    }
    all.forEach(CompletableFuture::join);
    awaitHealth(owner, HealthStatus.PASSING, "t199");
    ServiceInstance instance = owner.registry().registrations().get(0);
    assertThat(instance.tags()).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void changes_of_a_service_are_made_in_the_order_of_the_calls() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    owner.registry().registerAsync(web()).join();
    List<CompletableFuture<Void>> changes = new ArrayList<>();
    for (int i = 1; i <= 500; i++) {
      int port = i;
      changes.add(owner.registry().update("web", old -> old.toBuilder().port(port).build()));
    }
    changes.forEach(CompletableFuture::join);
    assertThat(owner.registry().registrations())
        .singleElement()
        .extracting(ServiceInstance::port)
        .isEqualTo(500);
  }

  @Test
  void reregistering_without_checks_stops_the_previous_checks() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    HealthCheck ttl = HealthCheck.ttl(Duration.ofMinutes(1)).build();
    owner.registry().registerAsync(web(), ttl).join();
    owner.registry().registerAsync(web()).join();
    assertThat(owner.catalog().lookupRegistered("web").entries().get(0).instance().checks())
        .isEmpty();
    assertThatThrownBy(() -> owner.registry().report("web", "ttl", CheckResult.PASSING).join())
        .hasMessageContaining("no TTL check");
  }

  @Test
  void a_drained_service_is_shown_and_not_chosen() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    owner.registry().registerAsync(web()).join();
    owner.registry().registerAsync(web().toBuilder().id("web-2").build()).join();
    ServiceChooser chooser = ServiceChooser.builder(owner.catalog(), "web").build();
    assertThat(chooser.selection().entries().size()).isEqualTo(2);
    owner.registry().drain("web", Duration.ofMinutes(1)).join();
    assertThat(owner.catalog().lookupRegistered("web").entries()).hasSize(2);
    for (int i = 0; i < 20; i++) {
      assertThat(chooser.choose().orElseThrow().instance().id()).isEqualTo("web-2");
    }
  }

  @Test
  void rejects_an_update_of_an_unknown_service_or_of_an_id() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    assertThatThrownBy(() -> owner.registry().drain("web", Duration.ofMinutes(1)).join())
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"web\"");
    owner.registry().registerAsync(web()).join();
    assertThatThrownBy(
            () -> owner.registry().update("web", old -> old.toBuilder().id("x").build()).join())
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must keep its id");
    List<HealthCheck> twice =
        List.of(HealthCheck.ttl(OFTEN).build(), HealthCheck.ttl(OFTEN).build());
    assertThatThrownBy(
            () -> owner.registry().registerAsync(web(), twice.toArray(HealthCheck[]::new)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void an_oversized_registration_fails_with_its_size_and_changes_nothing() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    owner.registry().registerAsync(web()).join();
    ServiceInstance large = web().toBuilder().meta(Map.of("k", "x".repeat(32_768))).build();
    assertThatThrownBy(() -> owner.registry().registerAsync(large).join())
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"web\" takes 327")
        .hasMessageContaining("at most 32768");
    assertThat(owner.registry().registrations()).containsExactly(shown(owner));
    assertThat(shown(owner).meta()).isEmpty();
  }

  private static ServiceInstance shown(GossipNode node) {
    return node.catalog().lookupRegistered("web").entries().get(0).instance();
  }

  @Test
  void a_lookup_after_ready_finds_what_was_registered_before_the_join() throws IOException {
    GossipNode owner = start("owner", Optional.empty());
    owner.registry().registerAsync(web()).join();
    ServiceCatalog catalog = peerOf(owner).catalog();
    assertThat(catalog.ready()).succeedsWithin(TIMEOUT);
    assertThat(catalog.lookup("web").entries()).hasSize(1);
  }

  @Test
  @Interop // waits 10 s for the node to give up on its seed
  void load_waits_for_the_cluster_only_until_the_node_is_ready() throws IOException {
    ServiceCatalog catalog;
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String seed = "127.0.0.1:" + silent.getLocalPort();
      nodes.add(
          DefaultGossipNode.start(GossipConfig.lan("a").bind("127.0.0.1", 0).join(seed).build()));
      catalog = nodes.get(0).catalog();
      await().until(() -> !catalog.load("web").isDone());
      assertThat(catalog.load("web")).succeedsWithin(TIMEOUT);
    }
    await().until(() -> catalog.load("web").isDone());
    assertThat(catalog.lookup("web").isInconclusive()).isTrue();
  }

  @Test
  void load_waits_for_the_cluster_if_the_only_known_instance_is_critical() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String seed = "127.0.0.1:" + silent.getLocalPort();
      GossipNode node =
          DefaultGossipNode.start(GossipConfig.lan("a").bind("127.0.0.1", 0).join(seed).build());
      nodes.add(node);
      node.registry().registerAsync(web()).join();
      assertThat(node.catalog().load("web")).isDone();

      HealthCheck notReady = HealthCheck.ttl(Duration.ofHours(1)).id("ready").build();
      node.registry().registerAsync(web(), notReady).join();
      await().until(() -> !node.catalog().load("web").isDone());
    }
  }

  @Test
  void a_stopped_node_rejects_lookups_and_its_last_snapshot_reports_nothing_as_missing()
      throws IOException {
    GossipNode node = start("a", Optional.empty());
    node.abort();
    assertThatThrownBy(() -> node.catalog().lookup("web"))
        .isInstanceOf(IllegalStateException.class);
    assertThat(node.catalog().snapshot().service("web").freshness().isStale()).isTrue();
  }

  @Test
  void a_lookup_at_a_running_node_allocates_nothing() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    owner.registry().registerAsync(web()).join();
    ServiceCatalog catalog = owner.catalog();
    Callable<Boolean> lookups =
        () -> {
          boolean found = true;
          for (int i = 0; i < 1_000; i++) {
            found &= !catalog.lookup("web").isEmpty();
          }
          return found;
        };
    // Allow less than one byte per lookup.
    assertThat(Allocation.within(999, lookups)).isTrue();
  }

  @Test
  void a_warm_up_begins_only_with_the_first_registration_after_a_start(@TempDir Path directory)
      throws Exception {
    ServiceInstance warming = web().toBuilder().warmUp(Duration.ofMinutes(5)).build();
    GossipNode owner = start("owner", Optional.of(directory));
    long before = System.currentTimeMillis();
    owner.registry().registerAsync(warming).join();
    long started = owner.registry().registrations().get(0).startedAt().orElseThrow().toEpochMilli();
    assertThat(started).isBetween(before, System.currentTimeMillis());
    owner.registry().registerAsync(warming.toBuilder().tags("v2").build()).join();
    assertThat(owner.registry().registrations().get(0).startedAt().orElseThrow().toEpochMilli())
        .isEqualTo(started);
    owner.abort();
    GossipNode again = start("owner", Optional.of(directory));
    await().until(() -> !again.registry().registrations().isEmpty());
    assertThat(again.registry().registrations().get(0).startedAt().orElseThrow().toEpochMilli())
        .isEqualTo(started);
    long restart = System.currentTimeMillis();
    again.registry().registerAsync(warming).join();
    assertThat(again.registry().registrations().get(0).startedAt().orElseThrow().toEpochMilli())
        .isGreaterThanOrEqualTo(restart);
  }

  @Test
  void after_a_restart_a_service_is_as_healthy_as_before_and_takes_reports(@TempDir Path directory)
      throws Exception {
    HealthCheck ttl = HealthCheck.ttl(Duration.ofMinutes(1)).build();
    GossipNode owner = start("owner", Optional.of(directory));
    owner.registry().registerAsync(web(), ttl).join();
    owner.registry().report("web", "ttl", CheckResult.passing("fine")).join();
    assertThat(shown(owner).health()).isEqualTo(HealthStatus.PASSING);
    owner.abort();
    GossipNode again = start("owner", Optional.of(directory));
    assertThat(shown(again).check("ttl").orElseThrow().output()).isEqualTo("fine");
    again.registry().report("web", "ttl", CheckResult.warning("slow")).join();
    assertThat(shown(again).health()).isEqualTo(HealthStatus.WARNING);
  }

  @Test
  void after_a_restart_a_callback_check_is_critical_until_it_is_registered_again(
      @TempDir Path directory) throws Exception {
    CheckReport noted =
        CheckReport.builder("manual", HealthStatus.PASSING).name("").notes("by hand").build();
    HealthCheck check = HealthCheck.callback(() -> CheckResult.PASSING).interval(OFTEN).build();
    ServiceInstance instance = InstanceBuilder.from(web()).checkReports(List.of(noted)).build();
    GossipNode owner = start("owner", Optional.of(directory));
    owner.registry().registerAsync(instance, check).join();
    awaitPassing(owner);
    owner.abort();
    GossipNode again = start("owner", Optional.of(directory));
    List<CheckReport> checks = shown(again).checks();
    assertThat(checks.get(0)).isEqualTo(noted);
    assertThat(checks.get(1).status()).isEqualTo(HealthStatus.CRITICAL);
    assertThat(checks.get(1).output()).isEqualTo("not checked since the restart");
    again.registry().registerAsync(instance, check).join();
    awaitPassing(again);
  }

  private static void awaitPassing(GossipNode node) {
    await().until(() -> shown(node).health() == HealthStatus.PASSING);
  }

  /**
   * Simulates a full disk by creating a directory at the temporary file's path, so that every write
   * fails.
   */
  @Test
  void a_definition_that_cannot_be_stored_is_not_replicated(@TempDir Path directory)
      throws Exception {
    GossipNode owner = start("owner", Optional.of(directory));
    owner.registry().registerAsync(web()).join();
    Path obstacle = Files.createDirectories(directory.resolve("registrations.new/x"));
    assertThatThrownBy(
            () -> owner.registry().registerAsync(web().toBuilder().port(81).build()).join())
        .hasCauseInstanceOf(IOException.class)
        .hasMessageContaining("nothing was changed");
    assertThat(shown(owner).port()).isEqualTo(80);
    assertThat(owner.registry().registrations()).containsExactly(shown(owner));
    Files.delete(obstacle);
    owner.registry().registerAsync(web().toBuilder().port(82).build()).join();
    assertThat(shown(owner).port()).isEqualTo(82);
  }

  @Test
  void a_service_at_its_size_limit_can_be_taken_out_of_traffic() throws Exception {
    GossipNode owner = start("owner", Optional.empty());
    GossipNode peer = peerOf(owner);
    ManagedRegistry registry = (ManagedRegistry) owner.registry();
    int limit = 32_768;
    while (registry.registerAsync(padded(limit)).handle((_, refusal) -> refusal != null).join()) {
      limit--;
    }
    ServiceInstance tooLarge = padded(limit + 1);
    ServiceInstance whole = shown(owner);

    registry.drain("web", TIMEOUT).join();
    assertThat(shown(peer).drainingUntil()).isPresent();
    registry.beginMaintenance("web", "").join();
    changeNode(
        registry, change -> change.beginMaintenance(RegisteredService.NODE, "r".repeat(900)));

    await().until(() -> shown(peer).checks().size() == 2);
    assertThat(shown(peer).health()).isEqualTo(HealthStatus.CRITICAL);
    assertThat(shown(peer).tags()).containsExactly("v1");
    assertThat(shown(peer).meta()).containsOnlyKeys("version");
    assertThatThrownBy(() -> registry.registerAsync(tooLarge).join())
        .hasMessageContaining("at most 32768");

    changeNode(registry, change -> change.endMaintenance(RegisteredService.NODE));
    registry.endMaintenance("web").join();
    registry.registerAsync(padded(limit)).join();
    await().until(() -> shown(peer).equals(whole));
  }

  private static ServiceInstance padded(int bytes) {
    return web().toBuilder().tags("v1").meta("version", "1").meta("pad", "p".repeat(bytes)).build();
  }

  private static void changeNode(ManagedRegistry registry, Consumer<RegistryTransaction> change) {
    registry
        .change(
            transaction -> {
              change.accept(transaction);
              return true;
            })
        .join();
  }

  @Test
  void no_thread_of_the_checks_is_left_after_the_close() throws Exception {
    GossipNode owner = start("threads", Optional.empty());
    List<String> threads = Collections.synchronizedList(new ArrayList<>());
    HealthCheck check =
        HealthCheck.callback(
                () -> {
                  threads.add(Thread.currentThread().getName());
                  return CheckResult.PASSING;
                })
            .interval(OFTEN)
            .build();
    owner.registry().registerAsync(web(), check).join();
    await().until(() -> !threads.isEmpty());
    assertThat(threads.get(0)).isEqualTo("paceline-threads-checks");
    owner.abort();
    assertThat(Thread.getAllStackTraces().keySet())
        .extracting(Thread::getName)
        .doesNotContain("paceline-threads-checks");
  }
}
