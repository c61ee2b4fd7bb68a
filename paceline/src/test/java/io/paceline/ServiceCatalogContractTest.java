package io.paceline;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.selection.ServiceChooser;
import io.paceline.consul.ConsulCatalog;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.config.ConsulCatalogConfig;
import io.paceline.consul.config.ConsulConfig;
import io.paceline.gossip.GossipConfig;
import io.paceline.gossip.GossipNode;
import io.paceline.testing.ConsulProcess;
import io.paceline.testing.Interop;
import io.paceline.wiring.Parts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The rules of {@link ServiceCatalog}, for each implementation that a user can get. */
final class ServiceCatalogContractTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final AtomicInteger NAMES = new AtomicInteger();

  private static final ConsulCatalogConfig SHORT_IDLE =
      ConsulCatalogConfig.builder().idle(Duration.ofSeconds(2)).build();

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

  private static GossipConfig gossip() {
    return GossipConfig.local("a").bind("127.0.0.1", 0).build();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).until(condition);
  }

  abstract static class Contract {
    final Parts parts = new Parts();
    final String name = "service-" + NAMES.incrementAndGet();
    ServiceCatalog catalog;

    abstract ServiceCatalog start() throws IOException;

    /** Adds the only instance of a service to the catalog's source. */
    abstract void register(String service) throws IOException;

    abstract void deregister(String service) throws IOException;

    @BeforeEach
    void startCatalog() throws IOException {
      catalog = start();
      assertThat(catalog.ready()).succeedsWithin(PATIENCE);
    }

    @AfterEach
    void stopCatalog() {
      parts.close();
    }

    @Test
    void lookup_finds_a_service_in_any_letter_case_and_never_denies_it() throws IOException {
      register(name);
      eventually(
          () -> {
            ServiceView view = catalog.lookup(name.toUpperCase(Locale.ROOT));
            assertThat(view.isAbsent()).isFalse();
            return view.entries().size() == 1 && view.freshness().isCurrent();
          });
      eventually(() -> catalog.lookup("never-registered").isAbsent());
    }

    @Test
    void watch_begins_with_the_current_view_and_reports_each_change() throws IOException {
      List<CatalogEvent> events = new CopyOnWriteArrayList<>();
      parts.add(catalog.watch(name, events::add));
      eventually(
          () ->
              events.stream()
                  .anyMatch(
                      one -> one instanceof CatalogEvent.Current all && all.view().isAbsent()));
      register(name);
      eventually(() -> events.stream().anyMatch(CatalogEvent.Registered.class::isInstance));
      deregister(name);
      eventually(() -> events.stream().anyMatch(CatalogEvent.Deregistered.class::isInstance));
      assertThat(events.get(0)).isInstanceOf(CatalogEvent.Current.class);
    }

    @Test
    void watch_of_everything_shows_a_service_that_was_never_asked_for() throws IOException {
      register(name);
      AtomicReference<CatalogSnapshot> seen = new AtomicReference<>(catalog.snapshot());
      parts.add(catalog.watchAll(seen::set));
      await()
          .untilAtomic(
              seen,
              now -> {
                assertThat(now.freshness().isCurrent()).isTrue();
                assertThat(now.services()).extracting(ServiceView::service).contains(name);
              });
    }

    @Test
    void code_that_is_chained_to_a_load_may_block() throws IOException {
      register(name);
      CompletableFuture<Void> other =
          catalog.load("first").thenRun(() -> eventually(() -> !catalog.lookup(name).isEmpty()));
      assertThat(other).succeedsWithin(PATIENCE);
    }

    @Test
    void chooser_finds_the_instance_and_keeps_it_while_unused_services_expire() throws IOException {
      register(name);
      ServiceChooser chooser = ServiceChooser.builder(catalog, name).build();
      eventually(() -> chooser.choose().isPresent());
      eventually(() -> catalog.lookup("unused").isAbsent());
      eventually(
          () -> {
            boolean idleTimeHasPassed = hasForgotten("unused");
            assertThat(chooser.choose()).isPresent();
            return idleTimeHasPassed;
          });
    }

    /** A catalog that loads nothing on demand has nothing to forget. */
    boolean hasForgotten(String service) {
      return true;
    }
  }

  abstract static class WithGossip extends Contract {
    @Nullable GossipNode node;

    @Override
    void register(String service) {
      requireNonNull(node)
          .catalog()
          .register(ServiceInstance.builder(service).port(80).build())
          .join();
    }

    @Override
    void deregister(String service) {
      requireNonNull(node).catalog().deregister(service).join();
    }
  }

  abstract static class WithConsul extends Contract {
    @Override
    void register(String service) throws IOException {
      String node =
          "{\"Node\":\"%1$s\",\"Address\":\"10.0.0.1\",\"Service\":{\"Service\":\"%1$s\"}}";
      consul().put("/v1/catalog/register", node.formatted(service));
    }

    @Override
    void deregister(String service) throws IOException {
      consul().put("/v1/catalog/deregister", "{\"Node\":\"%s\"}".formatted(service));
    }

    @Override
    boolean hasForgotten(String service) {
      return catalog.snapshot().service(service).isUnknown();
    }
  }

  @Nested
  final class OfGossipNode extends WithGossip {
    @Override
    ServiceCatalog start() throws IOException {
      node = parts.add(GossipNode.start(gossip()));
      return node.catalog();
    }
  }

  @Nested
  final class OfPacelineWithoutConsul extends WithGossip {
    @Override
    ServiceCatalog start() throws IOException {
      Paceline paceline = parts.add(Paceline.builder().bind("127.0.0.1:0").start());
      node = paceline.node();
      return paceline.catalog();
    }
  }

  @Nested
  @Interop
  final class OfConsul extends WithConsul {
    @Override
    ServiceCatalog start() throws IOException {
      ConsulServers servers = parts.add(ConsulServers.of(ConsulConfig.of(consul().http())));
      return parts.add(ConsulCatalog.start(servers, SHORT_IDLE));
    }
  }

  /** A linked catalog over a merged one. */
  @Nested
  @Interop
  final class OfPacelineWithBoth extends WithConsul {
    @Override
    ServiceCatalog start() throws IOException {
      return parts.add(withConsul().bind("127.0.0.1:0").start()).catalog();
    }
  }

  @Nested
  @Interop
  final class OfPacelineWithoutGossip extends WithConsul {
    @Override
    ServiceCatalog start() throws IOException {
      return parts.add(withConsul().start()).catalog();
    }
  }

  private static Paceline.Builder withConsul() throws IOException {
    return Paceline.builder()
        .consul(consul().http())
        .consulReads(reads -> SHORT_IDLE.toBuilder())
        .consulRegister(false);
  }
}
