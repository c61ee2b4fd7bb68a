package io.paceline.testing.fakes;

import static io.paceline.catalog.HealthStatus.CRITICAL;
import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.testing.fakes.FakeDatacenters.web;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.MemorySource;
import io.paceline.catalog.source.SourceListener;
import java.net.ConnectException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkedDatacentersTest {
  private final FakeDatacenters world = new FakeDatacenters();
  private final ServiceCatalog catalog = world.catalog;

  private static List<String> places(List<ServiceEntry> entries) {
    return entries.stream()
        .map(e -> e.node().datacenter() + (e.isStale() ? " stale" : ""))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "PASSING PASSING PASSING, dc1",
    "none PASSING PASSING, dc2",
    "CRITICAL CRITICAL PASSING, dc3",
    "WARNING WARNING PASSING, dc3",
    "WARNING WARNING none, dc1",
    "CRITICAL WARNING WARNING, dc2",
    "CRITICAL CRITICAL none, dc1",
    "draining PASSING none, dc2",
    "draining draining none, dc1",
    "none stale WARNING, dc3",
    "WARNING stale none, dc1",
    "CRITICAL stale none, dc2 stale"
  })
  void lookup_shows_the_first_datacenter_with_the_best_instance(String states, String expected) {
    int number = 1;
    for (String state : states.split(" ", -1)) {
      String datacenter = "dc" + number++;
      switch (state) {
        case "none" -> world.remove(datacenter, "web");
        case "stale" -> world.put(datacenter, web(PASSING)).cut(datacenter);
        case "draining" ->
            world.put(datacenter, web(PASSING).drainingUntil(Instant.now().plusSeconds(600)));
        default -> world.put(datacenter, web(HealthStatus.valueOf(state)));
      }
    }

    assertThat(places(catalog.lookup("web").entries())).containsExactly(expected);
    assertThat(world.imported).containsExactly("web");
  }

  @Test
  void without_a_link_nothing_is_imported() {
    world.put("dc1", web(CRITICAL));

    assertThat(catalog.lookup("web")).isSameAs(catalog.snapshot().service("web"));
    assertThat(world.imported).isEmpty();
  }

  @Test
  void a_service_is_unknown_until_the_linked_datacenters_are_known() {
    world.put("dc1", web(PASSING)).freshness(Cause.UNAVAILABLE.unknown("starting"));
    assertThat(catalog.lookup("db").isUnknown()).isTrue();
    assertThat(catalog.lookup("web").freshness()).isEqualTo(Freshness.CURRENT);

    world.freshness(Freshness.CURRENT);
    assertThat(catalog.lookup("db").isAbsent()).isTrue();
  }

  @Test
  void a_partitioned_datacenter_affects_only_the_names_that_it_may_have() {
    world.put("dc2", web(CRITICAL)).cut("dc2");

    assertThat(catalog.lookup("web").isUnknown()).isTrue();
    assertThat(catalog.lookup("typo").isAbsent()).isTrue();
  }

  @Test
  void imports_are_not_among_the_local_services_and_nodes() {
    world.put("dc2", web(PASSING));

    assertThat(catalog.snapshot().service("web").entries()).isEmpty();
    assertThat(catalog.snapshot().services()).isEmpty();
    assertThat(catalog.snapshot().nodes()).isEmpty();
    assertThat(catalog.snapshot().remote("DC2")).isPresent();
  }

  @Test
  void version_grows_even_when_the_last_link_is_removed() {
    List<Long> versions = new ArrayList<>();
    catalog.watchAll(snapshot -> versions.add(snapshot.version()), Runnable::run);

    world.put("dc1", web(PASSING)).put("dc2", web(PASSING)).cut("dc2").unlink("dc2");

    assertThat(versions).hasSize(5).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void stale_view_keeps_its_identity_while_others_change() {
    world.put("dc2", web(PASSING)).cut("dc2");
    ServiceView before = catalog.lookup("web");

    world.put("dc3", ServiceInstance.builder("db").port(0));

    assertThat(catalog.lookup("web")).isSameAs(before);
  }

  @Test
  void watch_never_starts_with_an_older_state_than_a_lookup_has_returned() {
    MemorySource local = new MemorySource();
    SnapshotBuilder joining = new SnapshotBuilder();
    joining.freshness(Cause.UNAVAILABLE.unknown("joining"));
    local.publish(joining.snapshot());
    AtomicReference<Runnable> beforeTheCatalog = new AtomicReference<>(() -> {});
    local.subscribe(SourceListener.of(() -> requireNonNull(beforeTheCatalog.get()).run()));
    ServiceCatalog linked = world.over(local);
    List<ServiceView> lookedUp = new ArrayList<>();
    List<CatalogEvent> first = new ArrayList<>();
    Runnable lookUpAndWatch =
        () -> {
          lookedUp.add(linked.lookup("web"));
          linked.watch("web", first::add, Runnable::run).close();
        };
    lookUpAndWatch.run();

    // Repeat the lookup and watch after the source has applied the change, but before it notifies
    // the catalog.
    beforeTheCatalog.set(lookUpAndWatch);
    local.publish(new SnapshotBuilder().snapshot());

    assertThat(lookedUp).extracting(ServiceView::isUnknown).containsExactly(true, false);
    assertThat(first)
        .extracting(event -> ((CatalogEvent.Current) event).view().isUnknown())
        .containsExactly(true, false);
  }

  @Test
  void watch_follows_the_failover_and_retains_the_import() {
    world.put("dc1", web(PASSING));
    List<ServiceEntry> seen = new ArrayList<>();
    Subscription watch =
        catalog.watch(
            "web",
            event -> {
              if (event instanceof CatalogEvent.Change change) {
                seen.add(change.entry());
              } else if (event instanceof CatalogEvent.Current current) {
                seen.addAll(current.view().entries());
              }
            },
            Runnable::run);

    world.put("dc2", web(PASSING)).remove("dc1", "web").cut("dc2").put("dc1", web(PASSING));

    assertThat(places(seen)).containsExactly("dc1", "dc2", "dc2 stale", "dc1");
    assertThat(world.retained).containsExactly("web");
    watch.close();
    assertThat(world.retained).isEmpty();
  }

  @Test
  void only_instances_that_pass_the_filter_keep_traffic_local() {
    ServiceChooser chooser =
        ServiceChooser.builder(catalog, "web").filter(ServiceFilter.tag("v2")).build();
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING).tags(List.of("v2")));
    assertThat(places(chooser.selection().entries())).containsExactly("dc2");
    assertThat(world.imported).containsExactly("web");
    assertThat(places(catalog.lookup("web", ServiceFilter.tag("v2")).entries()))
        .containsExactly("dc2");

    world.put("dc1", web(PASSING).tags(List.of("v2")));
    assertThat(places(chooser.selection().entries())).containsExactly("dc1");
  }

  @Test
  void a_call_fails_over_when_the_local_instances_are_ejected() throws Exception {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    ServiceChooser chooser =
        ServiceChooser.builder(catalog, "web").clock(() -> requireNonNull(now.get())).build();
    world.put("dc1", web(PASSING)).put("dc2", web(PASSING)).put("dc3", web(PASSING));
    List<ServiceEntry> tried = new ArrayList<>();

    chooser
        .idempotent()
        .call(
            instance -> {
              tried.add(instance);
              if (tried.size() < 3) {
                throw new ConnectException();
              }
              return instance;
            });

    assertThat(places(tried)).containsExactly("dc1", "dc2", "dc3");
    now.updateAndGet(time -> time.plusSeconds(5));
    assertThat(places(chooser.selection().entries())).containsExactly("dc1");
  }
}
