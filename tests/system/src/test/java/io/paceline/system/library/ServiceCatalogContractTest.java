package io.paceline.system.library;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.paceline.Paceline;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.internal.wiring.Closer;
import io.paceline.internal.wiring.PacelineInternals;
import io.paceline.testing.Allocation;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import java.io.IOException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests every {@link ServiceCatalog} method against every {@link Paceline} configuration. Each
 * configuration is started only once, so each test uses a fresh service name that has never been
 * looked up.
 */
final class ServiceCatalogContractTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static final Duration SHORT_IDLE = Duration.ofSeconds(2);

  private static @Nullable ConsulProcess sharedServer;

  private static synchronized ConsulProcess consul() throws IOException {
    if (sharedServer == null) {
      sharedServer = ConsulProcess.startDev();
    }
    return sharedServer;
  }

  @AfterAll
  static void stopConsul() {
    if (sharedServer != null) {
      sharedServer.close();
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  /** Registers and deregisters test instances. Each instance's only tag is its ID. */
  private interface Owner {
    void register(String service, String id) throws IOException;

    void deregister(String service, String id) throws IOException;
  }

  private record Member(Paceline paceline) implements Owner {
    @Override
    public void register(String service, String id) {
      paceline.register(
          ServiceInstance.builder(service).id(service + id).tags(id).port(80).build());
    }

    @Override
    public void deregister(String service, String id) {
      paceline.registry().deregister(service + id).join();
    }
  }

  private record ConsulServer(ConsulProcess server) implements Owner {
    @Override
    public void register(String service, String id) throws IOException {
      String node =
          """
          {"Node":"%1$s%2$s","Address":"10.0.0.1","Service":{"Service":"%1$s","Tags":["%2$s"]}}
          """;
      server.put("/v1/catalog/register", node.formatted(service, id));
    }

    @Override
    public void deregister(String service, String id) throws IOException {
      server.put("/v1/catalog/deregister", "{\"Node\":\"%s%s\"}".formatted(service, id));
    }
  }

  /** A catalog under test, and the owner that registers instances in its source. */
  private record Setup(ServiceCatalog catalog, Owner owner) {}

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class Contract {
    private final Closer closer = new Closer();
    private Setup setup;
    private ServiceCatalog catalog;
    private String service;

    abstract Setup start() throws IOException;

    Paceline start(Paceline.Builder builder) throws IOException {
      return closer.add(builder.start());
    }

    EmbeddedAgent startAgent() throws IOException {
      return closer.add(new EmbeddedAgent());
    }

    @BeforeAll
    void startOnce() throws IOException {
      setup = start();
      catalog = setup.catalog();
      assertThat(catalog.ready()).succeedsWithin(TIMEOUT);
    }

    @BeforeEach
    void chooseService() {
      service = "service-" + NAMES.incrementAndGet();
    }

    @AfterAll
    void a_closed_catalog_rejects_lookups() {
      closer.close();
      assertThatIllegalStateException().isThrownBy(() -> catalog.lookup("web"));
      assertThatIllegalStateException().isThrownBy(() -> catalog.load("web"));
      assertThatIllegalStateException().isThrownBy(() -> catalog.watch("web", view -> {}));
      assertThatIllegalStateException().isThrownBy(() -> catalog.watchAll(snapshot -> {}));
    }

    static Stream<String> methods() {
      return Stream.of(ServiceCatalog.class.getMethods()).map(Contract::signature).sorted();
    }

    private static String signature(Method method) {
      return Stream.of(method.getParameterTypes())
          .map(Class::getSimpleName)
          .collect(joining(", ", method.getName() + "(", ")"));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void every_method_keeps_its_contract(String method) throws IOException {
      Executor direct = Runnable::run;
      switch (method) {
        case "ready()" -> stays_ready();
        case "lookup(String)" ->
            lookup_finds_a_service_in_any_letter_case_and_never_reports_it_missing(catalog::lookup);
        case "lookupRegistered(String)" ->
            lookup_finds_a_service_in_any_letter_case_and_never_reports_it_missing(
                catalog::lookupRegistered);
        case "lookup(String, Predicate)" -> lookup_returns_the_instances_that_pass_the_filter();
        case "load(String)" -> load_brings_a_service_into_the_snapshot();
        case "snapshot()" -> a_snapshot_does_not_change();
        case "watch(String, Consumer)" ->
            watch_alone_finds_a_service_and_reports_each_change(
                listener -> catalog.watch(service, listener));
        case "watch(String, Consumer, Executor)" ->
            watch_alone_finds_a_service_and_reports_each_change(
                listener -> catalog.watch(service, listener, direct));
        case "watchAll(Consumer)" -> watch_of_all_shows_every_local_service(catalog::watchAll);
        case "watchAll(Consumer, Executor)" ->
            watch_of_all_shows_every_local_service(listener -> catalog.watchAll(listener, direct));
        default -> fail("the contract has no rule for " + method);
      }
    }

    @Test
    void a_listener_that_blocks_on_a_direct_executor_does_not_stop_the_catalog()
        throws IOException {
      CompletableFuture<Void> blocked = new CompletableFuture<>();
      CompletableFuture<Void> released = new CompletableFuture<>();
      Thread test = Thread.currentThread();
      Consumer<ServiceView> listener =
          view -> {
            if (!Thread.currentThread().equals(test)) {
              blocked.complete(null);
              released.join();
            }
          };
      var watch = catalog.watch(service, listener, Runnable::run);
      try {
        setup.owner().register(service, "a");
        assertThat(blocked).succeedsWithin(TIMEOUT);
        setup.owner().register(service, "b");
        eventually(() -> catalog.lookup(service).entries().size() == 2);
      } finally {
        released.complete(null);
        watch.close();
      }
    }

    private void stays_ready() {
      assertThat(catalog.ready()).isCompleted();
      assertThat(catalog.snapshot().sourceFreshness().isUnknown()).isFalse();
    }

    private void lookup_finds_a_service_in_any_letter_case_and_never_reports_it_missing(
        Function<String, ServiceView> lookup) throws IOException {
      setup.owner().register(service, "a");
      eventually(
          () -> {
            ServiceView view = lookup.apply(service.toUpperCase(Locale.ROOT));
            assertThat(view.isAbsent()).isFalse();
            return view.entries().size() == 1 && view.freshness().isCurrent();
          });
      eventually(() -> lookup.apply("never-registered").isAbsent());
    }

    private void lookup_returns_the_instances_that_pass_the_filter() throws IOException {
      setup.owner().register(service, "a");
      setup.owner().register(service, "b");
      eventually(() -> !catalog.lookup(service, ServiceFilter.tag("b")).isEmpty());

      assertThat(catalog.lookup(service, ServiceFilter.tag("b")).entries())
          .flatExtracting(entry -> entry.instance().tags())
          .containsExactly("b");
      eventually(() -> catalog.lookup(service, ServiceFilter.tag("c")).isAbsent());
    }

    private void load_brings_a_service_into_the_snapshot() throws IOException {
      setup.owner().register(service, "a");
      eventually(() -> catalog.load(service).thenApply(loaded -> isInSnapshot()).join());
    }

    private boolean isInSnapshot() {
      return !catalog.snapshot().service(service).isEmpty();
    }

    private void a_snapshot_does_not_change() throws IOException {
      CatalogSnapshot before = catalog.snapshot();
      setup.owner().register(service, "a");
      eventually(() -> !catalog.lookup(service).isEmpty());

      assertThat(catalog.snapshot().version()).isGreaterThan(before.version());
      assertThat(before.service(service).entries()).isEmpty();
    }

    /** Checks only the views, because a lookup would itself trigger loading the service. */
    private void watch_alone_finds_a_service_and_reports_each_change(
        Function<Consumer<ServiceView>, Subscription> watch) throws IOException {
      List<ServiceView> views = new CopyOnWriteArrayList<>();
      Subscription subscription = watch.apply(views::add);
      try (subscription) {
        eventually(() -> views.stream().anyMatch(ServiceView::isAbsent));
        setup.owner().register(service, "a");
        eventually(() -> lastSize(views) == 1);
        setup.owner().register(service, "b");
        eventually(() -> lastSize(views) == 2);
        setup.owner().deregister(service, "b");
        eventually(() -> lastSize(views) == 1);
      }
    }

    private static int lastSize(List<ServiceView> views) {
      return views.get(views.size() - 1).entries().size();
    }

    private void watch_of_all_shows_every_local_service(
        Function<Consumer<CatalogSnapshot>, Subscription> watchAll) throws IOException {
      setup.owner().register(service, "a");
      AtomicReference<@Nullable CatalogSnapshot> seen = new AtomicReference<>();
      Subscription subscription = watchAll.apply(seen::set);
      try (subscription) {
        eventually(() -> seen.get() != null && listsService(requireNonNull(seen.get())));
      }
    }

    private boolean listsService(CatalogSnapshot snapshot) {
      return snapshot.freshness().isCurrent()
          && snapshot.services().stream().anyMatch(view -> view.service().equals(service));
    }

    @Test
    void lookup_of_a_local_service_allocates_nothing() throws Exception {
      setup.owner().register(service, "a");
      eventually(() -> !catalog.lookup(service).isEmpty());
      Callable<Boolean> lookups =
          () -> {
            boolean found = true;
            for (int i = 0; i < 1_000; i++) {
              found &= !catalog.lookup(service).isEmpty();
            }
            return found;
          };
      assertThat(Allocation.within(999, lookups)).isTrue(); // under one byte per lookup
    }

    @Test
    void code_that_is_chained_to_a_load_may_block() throws IOException {
      setup.owner().register(service, "a");
      CompletableFuture<Void> chained =
          catalog.load("first").thenRun(() -> eventually(() -> !catalog.lookup(service).isEmpty()));
      assertThat(chained).succeedsWithin(TIMEOUT);
    }

    @Test
    void chooser_finds_the_instance_and_keeps_it_while_unused_services_expire() throws IOException {
      setup.owner().register(service, "a");
      ServiceChooser chooser = ServiceChooser.builder(catalog, service).build();
      eventually(() -> chooser.choose().isPresent());
      eventually(() -> catalog.lookup("unused").isAbsent());
      boolean loadsOnDemand = setup.owner() instanceof ConsulServer;
      eventually(
          () -> {
            boolean idleTimeHasPassed = catalog.snapshot().service("unused").isInconclusive();
            assertThat(chooser.choose()).isPresent();
            return idleTimeHasPassed || !loadsOnDemand;
          });
    }
  }

  private static Paceline.Builder gossip() {
    return Paceline.builder().bind("127.0.0.1:0");
  }

  private static Paceline.Builder withConsul(Paceline.Builder builder) throws IOException {
    PacelineInternals.customizations(builder)
        .consulServers
        .add(servers -> servers.idle(SHORT_IDLE));
    return builder.consul(consul().http()).consul(c -> c.register(false));
  }

  @Nested
  final class OfGossipNode extends Contract {
    @Override
    Setup start() throws IOException {
      Paceline paceline = start(gossip());
      return new Setup(paceline.gossip().orElseThrow().catalog(), new Member(paceline));
    }
  }

  @Nested
  final class WithGossip extends Contract {
    @Override
    Setup start() throws IOException {
      Paceline paceline = start(gossip());
      return new Setup(paceline.catalog(), new Member(paceline));
    }
  }

  @Nested
  final class ThroughAgent extends Contract {
    @Override
    Setup start() throws IOException {
      EmbeddedAgent agent = startAgent();
      Paceline application =
          start(Paceline.builder().agent(agent.url()).agent(c -> c.token("read")));
      return new Setup(application.catalog(), new Member(agent.member));
    }
  }

  @Nested
  @Interop
  final class WithConsul extends Contract {
    @Override
    Setup start() throws IOException {
      return new Setup(start(withConsul(Paceline.builder())).catalog(), new ConsulServer(consul()));
    }
  }

  @Nested
  @Interop
  final class WithConsulAndGossip extends Contract {
    @Override
    Setup start() throws IOException {
      Paceline paceline = start(withConsul(gossip()));
      return new Setup(paceline.catalog(), new ConsulServer(consul()));
    }
  }
}
