package io.paceline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.source.SourceListener;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.catalog.registry.HealthCheck;
import io.paceline.gossip.cluster.GossipProfile;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.node.GossipConfig;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.CapturedLog;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the builder and the most common calls through the public API. */
class EntryPointTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @RegisterExtension final CapturedLog log = new CapturedLog();

  @TempDir Path directory;

  @Test
  void first_lookup_after_the_start_finds_what_was_registered_before() throws Exception {
    try (Paceline owner = member().start()) {
      owner.register("web", 8080);
      for (int i = 0; i < 10; i++) {
        try (Paceline caller =
            member()
                .join("127.0.0.1:" + owner.gossip().orElseThrow().address().getPort())
                .start()) {
          assertThat(caller.catalog().ready()).succeedsWithin(TIMEOUT);
          assertThat(caller.service("web").await(Duration.ZERO).uri("http"))
              .hasToString("http://127.0.0.1:8080/");
          // Leave, so that later callers don't wait for this caller's catalog.
          caller.gossip().orElseThrow().leave();
          await().atMost(TIMEOUT).until(() -> !isUp(owner, caller.node()));
        }
      }
    }
  }

  @Test
  void a_timeout_names_the_port_that_refuses_connections() throws IOException {
    String closed = "127.0.0.1:1";
    assertTimeoutSays(member().join(closed), closed + ".*refused");
    assertTimeoutSays(Paceline.builder().consul(closed), closed + ".*refused");
    assertTimeoutSays(Paceline.builder().agent(closed), closed + ".*refused");
  }

  @Test
  void a_timeout_names_a_wrong_key() throws IOException {
    String key = "A".repeat(32);
    try (Paceline plain = member().start();
        Paceline encrypted = member().key(key).start()) {
      String plainSeed = "127.0.0.1:" + plain.gossip().orElseThrow().address().getPort();
      String encryptedSeed = "127.0.0.1:" + encrypted.gossip().orElseThrow().address().getPort();
      String cause = "same key";
      assertTimeoutSays(member().join(plainSeed).key(key), cause);
      assertTimeoutSays(member().join(encryptedSeed), "whose key this one lacks");
      assertTimeoutSays(member().join(encryptedSeed).key("B".repeat(32)), cause);
      assertTimeoutSays(
          member().join(plainSeed).gossip(gossip -> gossip.cluster("other")),
          "cluster names differ");
    }
  }

  private static void assertTimeoutSays(Paceline.Builder builder, String pattern)
      throws IOException {
    try (Paceline paceline = builder.start()) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThatThrownBy(() -> paceline.service("web").await(Duration.ZERO))
                      .isInstanceOf(TimeoutException.class)
                      .hasMessageFindingMatch(pattern));
    }
  }

  private static boolean isUp(Paceline observer, String name) {
    return observer.catalog().snapshot().node(name).isPresent();
  }

  @Test
  void await_returns_an_instance_that_turns_healthy_and_says_why_there_was_none() throws Exception {
    try (Paceline paceline = member().start()) {
      ServiceChooser web = paceline.service("web");
      assertThatThrownBy(() -> web.await(Duration.ofMillis(1)))
          .isInstanceOf(TimeoutException.class)
          .hasMessageContaining("no service web");

      paceline.register(
          ServiceInstance.builder("web").address("::1").port(80).build(),
          HealthCheck.ttl(Duration.ofHours(1)).build());
      assertThatThrownBy(() -> web.await(Duration.ZERO))
          .hasMessageContainingAll("no healthy", "fails check ");

      paceline.registry().report("web", "ttl", CheckResult.PASSING);
      ServiceEntry entry = web.await(TIMEOUT);
      assertThat(entry.uri("https").resolve("cart")).hasToString("https://[::1]:80/cart");
      assertThat(entry.socketAddress()).hasToString("/[0:0:0:0:0:0:0:1]:80");
    }
  }

  @Test
  void await_ends_when_the_member_is_closed() throws IOException {
    Paceline paceline = member().start();
    ServiceChooser web = paceline.service("web");
    FutureTask<ServiceEntry> waiting = new FutureTask<>(() -> web.await(Duration.ofHours(1)));
    Thread caller = new Thread(waiting);
    try (paceline) {
      caller.start();
      await().atMost(TIMEOUT).until(() -> caller.getState() == Thread.State.TIMED_WAITING);
    }
    assertThatThrownBy(() -> waiting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void one_text_may_list_several_seeds() throws Exception {
    try (Paceline owner = member().start();
        Paceline caller =
            member()
                .join("127.0.0.1:1, 127.0.0.1:" + owner.gossip().orElseThrow().address().getPort())
                .start()) {
      await().atMost(TIMEOUT).until(() -> isUp(caller, owner.node()));
    }
  }

  @Test
  void interrupted_thread_still_leaves_and_keeps_its_interrupt() throws Exception {
    try (Paceline peer = member().start()) {
      Paceline leaving =
          PacelineInternals.customizeGossip(
                  member().join("127.0.0.1:" + peer.gossip().orElseThrow().address().getPort()),
                  gossip -> gossip.leaveTimeout(TIMEOUT))
              .start();
      String name = leaving.node();
      try (leaving) {
        await().atMost(TIMEOUT).until(() -> isUp(peer, name) && isUp(leaving, peer.node()));
        Thread.currentThread().interrupt();
      }

      assertThat(Thread.interrupted()).isTrue();
      await().atMost(TIMEOUT).until(() -> !isUp(peer, name));
      assertThat(peer.gossip().orElseThrow().formerMembers())
          .extracting(Member::status)
          .contains(MemberStatus.LEFT);
    }
  }

  @Test
  void ordinary_close_does_not_log_a_stale_catalog() throws IOException {
    try (Paceline paceline = member().start()) {
      paceline.register("web", 8080);
    }
    assertThat(log.text()).contains("registered service web").doesNotContain("left or stopped");
  }

  @Test
  void forgotten_port_is_an_error() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(ServiceInstance.builder("web")::build)
        .withMessageContaining("port");
    try (Paceline paceline = member().start()) {
      for (int port : new int[] {-1, 0, 65_536}) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> paceline.register("web", port))
            .withMessageEndingWith("from 1 to 65535");
      }
      assertThat(paceline.registry().registrations()).isEmpty();
    }
  }

  @Test
  void closed_member_rejects_lookups_with_and_without_gossip() throws IOException {
    for (Paceline.Builder builder :
        List.of(member(), member().consul("127.0.0.1:1"), consulAlone())) {
      Paceline paceline = builder.start();
      ServiceChooser web = paceline.service("web");
      paceline.abort();
      assertThatIllegalStateException().isThrownBy(() -> paceline.catalog().lookup("web"));
      assertThatIllegalStateException().isThrownBy(web::choose);
      assertThatIllegalStateException().isThrownBy(() -> paceline.register("web", 80));
    }
  }

  @Test
  void lookups_work_after_the_shutdown_hook_has_left() throws Exception {
    try (Paceline billing = member().start();
        Paceline orders =
            PacelineInternals.customizeGossip(
                    member()
                        .join("127.0.0.1:" + billing.gossip().orElseThrow().address().getPort()),
                    gossip -> gossip.leaveTimeout(TIMEOUT))
                .start()) {
      billing.register("billing", 80);
      ServiceChooser chooser = orders.service("billing");
      assertThat(chooser.await(TIMEOUT).instance().port()).isEqualTo(80);
      await().until(() -> billing.gossip().orElseThrow().member(orders.node()).isPresent());

      PacelineInternals.runtime(orders).onExit();

      assertThat(chooser.choose()).isPresent();
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  PacelineInternals.runtime(billing)
                          .gossipNode()
                          .serfMember(orders.node())
                          .orElseThrow()
                          .status()
                      == MemberStatus.LEFT);
    }
  }

  @Test
  void lookups_work_until_the_drain_of_the_close_has_ended() throws Exception {
    try (Paceline caller = member().start()) {
      Paceline closing =
          Paceline.builder()
              .bind("127.0.0.1:0")
              .join("127.0.0.1:" + caller.gossip().orElseThrow().address().getPort())
              .consul("127.0.0.1:1")
              .consul(c -> c.register(false))
              .start();
      CompletableFuture<Object> duringDrain = new CompletableFuture<>();
      try (closing) {
        closing.register("web", 8080);
        caller.service("web").await(TIMEOUT);
        // Do the lookup just before the caller acknowledges the drain, while the drain is still in
        // progress.
        Supplier<CompletableFuture<Void>> beforeAck =
            () -> {
              duringDrain.completeAsync(() -> closing.catalog().lookup("db"), Runnable::run);
              return CompletableFuture.completedFuture(null);
            };
        PacelineInternals.runtime(caller)
            .catalog()
            .source()
            .subscribe(new SourceListener(() -> {}, beforeAck));
      }
      assertThat(duringDrain).succeedsWithin(TIMEOUT);
    }
  }

  /** Needs a network address, because an offline host advertises loopback. */
  @Test
  @Interop
  void key_opens_gossip_to_other_hosts() throws IOException {
    assertThat(gossipOf(Paceline.builder()).bind().getAddress().isLoopbackAddress()).isTrue();
    Paceline.Builder keyed =
        Paceline.builder().key(Base64.getEncoder().encodeToString(new byte[32]));
    assertThat(gossipOf(keyed).bind().getAddress().isAnyLocalAddress()).isTrue();
  }

  private static GossipConfig gossipOf(Paceline.Builder builder) throws IOException {
    CompletableFuture<GossipConfig> config = new CompletableFuture<>();
    PacelineInternals.customizeGossip(
            builder,
            gossip -> {
              config.complete(gossip.build());
              return gossip;
            })
        .validate();
    return config.join();
  }

  @Test
  void only_the_default_port_falls_back_to_a_free_one() throws IOException {
    try (Paceline first = Paceline.builder().prepare();
        Paceline second = Paceline.builder().prepare()) {
      assertThat(second.gossip().orElseThrow().address())
          .isNotEqualTo(first.gossip().orElseThrow().address());
      assertThat(second.node()).isNotEqualTo(first.node());
      int taken = first.gossip().orElseThrow().address().getPort();
      assertThatThrownBy(Paceline.builder().bind("127.0.0.1:" + taken)::prepare)
          .isInstanceOf(BindException.class);
      assertThatThrownBy(Paceline.builder().gossip(own -> own.bind("127.0.0.1:" + taken))::prepare)
          .isInstanceOf(BindException.class);
    }
  }

  @Test
  void default_name_survives_a_restart_with_a_data_directory() throws IOException {
    String name;
    try (Paceline paceline = member().dataDir(directory).start()) {
      name = paceline.node();
    }
    try (Paceline again = member().dataDir(directory).start()) {
      assertThat(again.node()).isEqualTo(name);
    }
  }

  @Test
  void consul_alone_rejects_what_needs_gossip() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(consulAlone().dataDir(directory)::start)
        .withMessageContaining("needs gossip");
    try (Paceline paceline = consulAlone().prepare()) {
      assertThat(paceline.gossip()).isEmpty();
    }
  }

  @Test
  @Interop
  void restarted_member_never_returns_the_dead_instances_of_its_previous_run() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      Paceline.Builder member = Paceline.builder().node("a").consul(consul.http());
      try (Paceline crashed = member.start()) {
        crashed.awaitConsul(crashed.register("dead", 8080), TIMEOUT);
        crashed.awaitConsul(crashed.register("kept", 8081), TIMEOUT);
        crashed.abort();
      }

      try (Paceline restarted = member.prepare()) {
        ServiceCatalog catalog = restarted.catalog();
        CompletableFuture.allOf(catalog.load("dead"), catalog.load("kept")).join();
        assertThat(consul.get("/v1/health/service/dead")).contains("8080");
        assertThat(catalog.lookupRegistered("dead").entries()).isEmpty();
        assertThat(catalog.lookup("kept").isInconclusive()).isTrue();

        restarted.register("kept", 8081);
        restarted.activate();

        restarted.service("kept").await(TIMEOUT);
        await().atMost(TIMEOUT).until(() -> catalog.lookup("dead").isAbsent());
      }
    }
  }

  @Test
  @Interop
  void consul_alone_gets_services_and_their_health_until_the_close() throws Exception {
    try (ConsulProcess consul = ConsulProcess.startDev()) {
      try (Paceline paceline = Paceline.builder().node("a").consul(consul.http()).start()) {
        paceline.register(
            ServiceInstance.builder("web").port(8080).build(),
            HealthCheck.ttl(Duration.ofHours(1)).build());
        await().atMost(TIMEOUT).until(() -> consul.get("/v1/health/service/web").contains("8080"));
        assertThat(consul.get("/v1/health/service/web?passing")).doesNotContain("8080");

        paceline.registry().report("web", "ttl", CheckResult.PASSING).join();
        await()
            .atMost(TIMEOUT)
            .until(() -> consul.get("/v1/health/service/web?passing").contains("8080"));
        assertThat(paceline.service("web").await(TIMEOUT).uri("http"))
            .hasToString("http://127.0.0.1:8080/");
      }
      assertThat(consul.get("/v1/catalog/node/paceline-a")).isEqualToIgnoringWhitespace("null");
    }
  }

  @Test
  void variable_that_the_library_cannot_honour_is_an_error() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Paceline.builder().environment(Map.of("PACELINE_HTTP", ":8500")))
        .withMessageContaining("PACELINE_HTTP");
    Map<String, String> ofKubernetes =
        Map.of("PACELINE_SERVICE_HOST", "10.0.0.1", "PACELINE_DNS_PORT_53_UDP_PROTO", "udp");
    Paceline.builder().environment(ofKubernetes).validate();
  }

  @Test
  void listeners_run_with_the_context_class_loader_of_their_subscriber() throws IOException {
    try (Paceline paceline = member().start()) {
      ClassLoader own = new ClassLoader() {};
      List<CompletableFuture<Optional<ClassLoader>>> seen =
          Stream.<Consumer<Runnable>>of(
                  call -> paceline.catalog().watch("web", view -> call.run()),
                  call -> paceline.catalog().watchAll(snapshot -> call.run()),
                  call -> paceline.gossip().orElseThrow().onMembership(event -> call.run()),
                  call -> paceline.gossip().orElseThrow().onEvent(event -> call.run()))
              .map(subscribe -> loaderOfListener(own, subscribe))
              .toList();
      paceline.gossip().orElseThrow().fireEvent("e", Bytes.EMPTY);
      assertThat(seen)
          .allSatisfy(one -> assertThat(one).succeedsWithin(TIMEOUT).isEqualTo(Optional.of(own)));
    }
  }

  private static CompletableFuture<Optional<ClassLoader>> loaderOfListener(
      ClassLoader subscribers, Consumer<Runnable> subscribe) {
    CompletableFuture<Optional<ClassLoader>> seen = new CompletableFuture<>();
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(subscribers);
    try {
      subscribe.accept(
          () -> seen.complete(Optional.ofNullable(Thread.currentThread().getContextClassLoader())));
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
    return seen;
  }

  private static Paceline.Builder member() {
    return PacelineInternals.customizeGossip(
        Paceline.builder().bind("127.0.0.1:0"),
        gossip -> gossip.profile(GossipProfile.LOCAL).leaveTimeout(Duration.ZERO));
  }

  private static Paceline.Builder consulAlone() {
    return Paceline.builder().consul("127.0.0.1:1");
  }
}
