package io.paceline.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.testing.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FreshnessTest {
  private static final Freshness STARTING = FreshnessCause.UNAVAILABLE.unknown("starting");
  private static final Freshness ISOLATED =
      FreshnessCause.UNAVAILABLE.stale(System.nanoTime(), "isolated");

  private final WatchedCatalog source = new WatchedCatalog();
  private final ServiceCatalog catalog = source.serviceCatalog();

  @Test
  void two_stale_sources_are_partial_only_if_both_are() {
    Freshness partial = FreshnessCause.UNAVAILABLE.partial(1, "limit");
    Freshness cut = FreshnessCause.UNAVAILABLE.stale(2, "cut");

    assertThat(partial.and(cut)).isEqualTo(cut);
    assertThat(cut.and(partial)).isEqualTo(cut);
    assertThat(Freshness.CURRENT.and(partial)).isEqualTo(partial);
  }

  @Test
  @Promise("F1")
  void a_service_is_absent_only_in_a_current_catalog() {
    assertThat(catalog.lookup("web").isAbsent()).isTrue();
    for (Freshness notCurrent : List.of(STARTING, ISOLATED)) {
      source.freshness(notCurrent);
      assertThat(catalog.lookup("web").isAbsent()).isFalse();
      assertThat(catalog.lookup("web").isInconclusive()).isTrue();
    }
  }

  @Test
  void known_instances_are_shown_with_the_freshness_of_their_catalog() {
    source.put("w1", 80);
    source.freshness(ISOLATED);
    ServiceView view = catalog.lookup("web");
    assertThat(view.entries()).hasSize(1);
    assertThat(view.freshness()).isEqualTo(ISOLATED);
    assertThat(view.isInconclusive()).isFalse();
  }

  @Test
  @Promise("F1")
  void two_sources_are_as_fresh_as_the_worse_one() {
    assertThat(Freshness.CURRENT.and(ISOLATED)).isEqualTo(ISOLATED);
    assertThat(ISOLATED.and(Freshness.CURRENT)).isEqualTo(ISOLATED);
    assertThat(ISOLATED.and(STARTING)).isEqualTo(STARTING);
    assertThat(STARTING.and(ISOLATED)).isEqualTo(STARTING);
  }

  @Test
  void of_two_stale_sources_the_older_one_counts_also_when_the_clock_wraps() {
    Freshness older = FreshnessCause.UNAVAILABLE.stale(Long.MAX_VALUE, "older");
    Freshness newer = FreshnessCause.UNAVAILABLE.stale(Long.MIN_VALUE, "newer");
    assertThat(older.and(newer)).isEqualTo(older);
    assertThat(newer.and(older)).isEqualTo(older);
  }

  @Test
  void only_stale_data_has_an_age() {
    Duration hour = Duration.ofHours(1);
    assertThat(
            FreshnessCause.UNAVAILABLE.stale(System.nanoTime() - hour.toNanos(), "isolated").age())
        .isGreaterThanOrEqualTo(hour);
    assertThat(STARTING.age()).isZero();
    assertThat(Freshness.CURRENT.age()).isZero();
  }

  @Test
  void a_watch_is_silent_until_the_service_is_known_to_be_absent() {
    source.freshness(STARTING);
    List<ServiceView> views = new ArrayList<>();
    catalog.watch("web", views::add, Runnable::run);
    source.freshness(ISOLATED);
    assertThat(views).isEmpty();

    source.freshness(Freshness.CURRENT);
    assertThat(views).singleElement().matches(ServiceView::isAbsent);
  }

  @Test
  void a_watch_of_all_services_is_silent_during_the_first_load() {
    source.freshness(FreshnessCause.LOADING.unknown("joining"));
    List<CatalogSnapshot> all = new ArrayList<>();
    List<CatalogSnapshot> unfiltered = new ArrayList<>();
    catalog.watchAll(all::add, Runnable::run);
    DefaultServiceCatalog.of(catalog).watchUnfiltered(unfiltered::add, Runnable::run);
    source.put("own", 80);
    assertThat(all).isEmpty();
    assertThat(unfiltered).hasSize(2);

    source.freshness(Freshness.CURRENT);
    assertThat(all).containsExactly(catalog.snapshot());
  }

  @Test
  void a_watch_of_all_services_begins_with_the_first_one_during_an_outage() {
    source.freshness(ISOLATED);
    List<CatalogSnapshot> all = new ArrayList<>();
    catalog.watchAll(all::add, Runnable::run);
    source.put("w1", 80);
    source.remove("w1");

    assertThat(all).extracting(snapshot -> snapshot.services().size()).containsExactly(1, 0);
  }

  @Test
  void a_watch_begins_with_the_first_instance_and_then_reports_every_state() {
    source.freshness(STARTING);
    List<ServiceView> views = new ArrayList<>();
    catalog.watch("web", views::add, Runnable::run);
    source.put("w1", 80);
    source.remove("w1");
    source.freshness(Freshness.CURRENT);

    assertThat(views).extracting(view -> view.entries().size()).containsExactly(1, 0, 0);
    assertThat(views)
        .extracting(ServiceView::freshness)
        .containsExactly(STARTING, STARTING, Freshness.CURRENT);
  }

  @Test
  void a_catalog_is_ready_when_it_is_no_longer_unknown() {
    source.freshness(STARTING);
    CompletableFuture<Void> ready = catalog.ready();
    source.put("w1", 80);
    assertThat(ready).isNotDone();
    source.freshness(Freshness.CURRENT);
    assertThat(ready).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void a_filter_that_matches_nothing_proves_absence_only_in_a_current_catalog() {
    source.put("w1", 80);
    assertThat(catalog.lookup("web", ServiceFilter.tag("v2")).isAbsent()).isTrue();
    source.freshness(ISOLATED);
    assertThat(catalog.lookup("web", ServiceFilter.tag("v2")).isInconclusive()).isTrue();
  }

  @Test
  void a_chooser_tells_unknown_from_absent() {
    ServiceChooser chooser = ServiceChooser.builder(catalog, "web").build();
    assertThat(chooser.selection().isInconclusive()).isFalse();
    source.freshness(STARTING);
    assertThat(chooser.selection().isInconclusive()).isTrue();
    source.freshness(Freshness.CURRENT);
    assertThat(chooser.selection().isInconclusive()).isFalse();
  }

  @Test
  @Promise("F1")
  void a_chooser_keeps_its_instances_until_the_service_is_known_to_be_absent() {
    source.put("w1", 80);
    ServiceChooser chooser = ServiceChooser.builder(catalog, "web").build();
    assertThat(chooser.choose()).isPresent();

    source.freshness(STARTING);
    source.remove("w1");
    assertThat(chooser.choose()).isPresent();
    assertThat(chooser.selection().freshness()).isEqualTo(STARTING);

    source.freshness(Freshness.CURRENT);
    assertThat(chooser.choose()).isEmpty();
    source.freshness(STARTING);
    assertThat(chooser.choose()).isEmpty();
  }
}
