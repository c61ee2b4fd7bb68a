package io.paceline.testing.fakes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.balancer.CallOutcome;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.catalog.internal.source.SnapshotSource;
import io.paceline.catalog.internal.source.SourceListener;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the behavior that {@code DefaultServiceCatalog} adds to every source. */
final class DefaultServiceCatalogTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final FakeSource source = new FakeSource();
  private final DefaultServiceCatalog catalog = source.serviceCatalog();
  private final ServiceCatalog wrapper =
      (ServiceCatalog)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ServiceCatalog.class},
              (proxy, method, arguments) -> method.invoke(catalog, arguments));

  /** The exception is {@code lookup}, which only filters the result of {@code lookupRegistered}. */
  @ParameterizedTest
  @ValueSource(classes = {ServiceCatalog.class, SnapshotSource.class})
  void an_implementation_cannot_omit_a_method(Class<?> type) {
    assertThat(type.getMethods())
        .filteredOn(method -> !method.getName().equals("lookup"))
        .noneMatch(Method::isDefault);
  }

  @Test
  void a_listing_waits_for_all_services_of_an_application_catalog() {
    source.freshness(FreshnessCause.LOADING.unknown("not read yet"));
    CompletableFuture<Void> loaded = DefaultServiceCatalog.of(wrapper).loadAll(Duration.ofHours(1));
    assertThat(loaded).isNotDone();

    source.freshness(Freshness.CURRENT);
    assertThat(loaded).succeedsWithin(TIMEOUT);
  }

  @Test
  void an_application_may_implement_the_catalog() {
    source.pending(true);
    CompletableFuture<Integer> port =
        ServiceChooser.builder(wrapper, "web")
            .build()
            .callAsync(
                Routing.DEFAULT,
                it -> CompletableFuture.completedFuture(it.port()),
                it -> CallOutcome.SUCCESS);
    assertThat(port).isNotDone();

    source.put("a", ServiceInstance.builder("web").port(80).build());
    source.pending(false);

    assertThat(port).succeedsWithin(TIMEOUT).isEqualTo(80);
  }

  @Test
  void load_waits_only_while_an_answer_is_pending() {
    assertThat(catalog.load("web")).isDone();
    source.pending(true);
    CompletableFuture<Void> loaded = catalog.load("web");
    assertThat(loaded).isNotDone();

    source.pending(false);
    assertThat(loaded).succeedsWithin(TIMEOUT);
  }

  @Test
  void load_gives_up_on_an_answer_that_stays_pending() {
    source.pending(true);

    assertThat(DefaultServiceCatalog.open(source).load("web")).succeedsWithin(TIMEOUT);
  }

  @Test
  void a_cancelled_load_does_not_end_the_wait_of_another_caller() {
    source.pending(true);
    CompletableFuture<Void> patient = catalog.load("web");
    catalog.load("WEB").cancel(false);
    assertThat(patient).isNotDone();

    source.pending(false);
    assertThat(patient).succeedsWithin(TIMEOUT);
  }

  @Test
  void the_number_of_awaited_names_is_limited() {
    source.pending(true);
    List<CompletableFuture<Void>> loads = new ArrayList<>();
    for (int i = 0; i < 32_768; i++) {
      loads.add(catalog.load("random" + i));
    }
    assertThat(loads).noneMatch(CompletableFuture::isDone);
    assertThat(catalog.load("one-too-many")).isDone();
    loads.forEach(load -> load.cancel(false));
    catalog.close();
  }

  @Test
  void closing_ends_the_waits_and_the_derived_catalogs() {
    DefaultServiceCatalog derived = catalog.withSource(new FakeSource());
    source.pending(true);
    CompletableFuture<Void> loaded = catalog.load("web");

    catalog.close();

    assertThat(loaded).succeedsWithin(TIMEOUT);
    assertThatIllegalStateException().isThrownBy(() -> derived.lookup("web"));
  }

  @Test
  void watch_never_starts_with_an_older_state_than_a_lookup_has_returned() {
    MemorySource joining = new MemorySource();
    SnapshotBuilder builder = new SnapshotBuilder();
    builder.freshness(FreshnessCause.UNAVAILABLE.unknown("joining"));
    joining.publish(builder.snapshot());
    AtomicReference<Runnable> beforeTheCatalog = new AtomicReference<>(() -> {});
    joining.subscribe(
        new SourceListener(
            () -> requireNonNull(beforeTheCatalog.get()).run(),
            () -> CompletableFuture.completedFuture(null)));
    ServiceCatalog serviceCatalog = DefaultServiceCatalog.open(joining);
    List<ServiceView> lookedUp = new ArrayList<>();
    List<ServiceView> first = new ArrayList<>();
    Runnable lookUpAndWatch =
        () -> {
          lookedUp.add(serviceCatalog.lookup("web"));
          serviceCatalog.watch("web", first::add, Runnable::run).close();
        };

    lookUpAndWatch.run();
    // Repeat the lookup and watch after the source has applied the change, but before it notifies
    // the catalog.
    beforeTheCatalog.set(lookUpAndWatch);
    joining.publish(new SnapshotBuilder().snapshot());

    assertThat(lookedUp).extracting(ServiceView::isInconclusive).containsExactly(true, false);
    assertThat(first).as("only the second watch knows enough").containsExactly(lookedUp.get(1));
  }

  @Test
  void an_executor_that_throws_harms_neither_the_source_nor_any_watch() {
    AtomicBoolean stopped = new AtomicBoolean();
    List<ServiceView> own = new CopyOnWriteArrayList<>();
    catalog.watch(
        "web",
        own::add,
        task -> {
          if (stopped.get()) {
            throw new IllegalStateException("the application has stopped");
          }
          task.run();
        });
    List<CatalogSnapshot> others = new ArrayList<>();
    catalog.watchAll(others::add, Runnable::run);

    stopped.set(true);
    source.put("n1", ServiceInstance.builder("web").port(80).build());
    assertThat(catalog.lookup("web").entries()).hasSize(1);
    assertThat(others).endsWith(catalog.snapshot());

    stopped.set(false);
    await().untilAsserted(() -> assertThat(own).endsWith(catalog.lookup("web")));
  }
}
