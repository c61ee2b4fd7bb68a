package io.paceline.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.inmemory.InMemoryCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.testing.Allocation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ServiceLookupTest {
  private static final int LOOKUPS = 1_000;

  private final WatchedCatalog source = new WatchedCatalog();
  private final ServiceCatalog catalog = source.serviceCatalog();
  private final SnapshotBuilder builder = new SnapshotBuilder();

  @Test
  void a_plain_lookup_allocates_nothing_in_any_letter_case() throws Exception {
    for (int i = 0; i < 20; i++) {
      source.put("w" + i, i);
    }
    Callable<Boolean> lookups =
        () -> {
          boolean found = true;
          for (int i = 0; i < LOOKUPS; i++) {
            found &= !catalog.lookup(i % 2 == 0 ? "web" : "WEB").entries().isEmpty();
          }
          return found;
        };
    // Allow less than one byte per lookup. Even the smallest object takes 16 bytes.
    assertThat(Allocation.within(LOOKUPS - 1, lookups)).isTrue();
  }

  @Test
  void a_lookup_gives_the_same_object_until_the_service_changes() {
    source.put("w1", 1);
    ServiceView view = catalog.lookup("web");
    assertThat(catalog.lookup("Web")).isSameAs(view);
    source.put("w2", 2);
    assertThat(catalog.lookup("web")).isNotSameAs(view);
    assertThat(view.entries()).as("what was read stays as it was").hasSize(1);
  }

  @Test
  void filters_are_by_tag_health_zone_and_meta() {
    put("a", b -> b.tags("v1", "Blue").zone("eu-1").meta(Map.of("path", "/x")));
    put("b", b -> b.tags("v2").zone("eu-2").checkReports(List.of(in(HealthStatus.WARNING))));
    put("c", b -> b.checkReports(List.of(in(HealthStatus.CRITICAL))).meta(Map.of("path", "")));
    assertThat(found(ServiceFilter.tag("blue"))).containsExactly("a");
    assertThat(found(ServiceFilter.tag("blu"))).isEmpty();
    assertThat(found(ServiceFilter.passing())).containsExactly("a");
    assertThat(found(ServiceFilter.zone("eu-2"))).containsExactly("b");
    assertThat(found(ServiceFilter.zone(""))).as("of unknown zone").containsExactly("c");
    assertThat(found(ServiceFilter.meta("path", "/x"))).containsExactly("a");
    assertThat(found(ServiceFilter.meta("PATH", "/x"))).isEmpty();
  }

  @Test
  void filters_are_combined_and_keep_the_order_of_the_view() {
    put("c", b -> b.tags("v1"));
    put("a", b -> b.tags("v1"));
    put("b", b -> b.tags("v1").zone("eu-1"));
    assertThat(found(ServiceFilter.tag("v1"))).containsExactly("a", "b", "c");
    assertThat(found(ServiceFilter.tag("v1").and(ServiceFilter.zone("eu-1")))).containsExactly("b");
    assertThat(found(ServiceFilter.zone("eu-1").negate())).containsExactly("a", "c");
  }

  @Test
  void critical_draining_and_suspect_instances_are_not_available() {
    put("critical", b -> b.checkReports(List.of(in(HealthStatus.CRITICAL))));
    assertThat(available()).isEmpty();

    put("draining", b -> b.drainingUntil(Instant.ofEpochSecond(1)));
    assertThat(available()).as("as the last resort").containsExactly("draining");

    ServiceInstance suspect = ServiceInstance.builder("web").port(0).id("suspect").build();
    builder.put(ServiceEntry.of(suspect, WatchedCatalog.NODE, SuspicionLevel.CONFIRMED));
    assertThat(available()).containsExactly("suspect");

    put("warning", b -> b.checkReports(List.of(in(HealthStatus.WARNING))));
    put("passing", b -> b);
    assertThat(available()).containsExactlyInAnyOrder("passing", "warning");
  }

  @Test
  void a_lookup_has_the_available_instances_among_those_that_pass_the_filter() {
    InstanceBuilder web = InstanceBuilder.of("web").port(0);
    try (InMemoryCatalog local = InMemoryCatalog.create()) {
      local.register(web.id("a").build());
      local.register(web.id("b").tags("v2").drainingUntil(Instant.ofEpochSecond(1)).build());
      local.register(web.id("c").notDraining().putCheckReport(in(HealthStatus.CRITICAL)).build());

      assertThat(ids(local.lookup("web"))).containsExactly("a");
      assertThat(local.lookup("web")).isSameAs(local.lookup("web"));
      assertThat(ids(local.lookup("web", ServiceFilter.tag("v2")))).containsExactly("b");
      assertThat(ids(local.lookupRegistered("web"))).containsExactly("a", "b", "c");
    }
  }

  private List<String> available() {
    return ids(builder.snapshot().service("web").available());
  }

  private static List<String> ids(ServiceView view) {
    return view.entries().stream().map(entry -> entry.instance().id()).toList();
  }

  private interface Description {
    InstanceBuilder of(InstanceBuilder builder);
  }

  private void put(String id, Description description) {
    ServiceInstance instance =
        description.of(InstanceBuilder.of("web").port(0).node("n").id(id)).build();
    builder.put(ServiceEntry.of(instance, WatchedCatalog.NODE));
  }

  private static CheckReport in(HealthStatus health) {
    return CheckReport.builder("c", health).name("").build();
  }

  private List<String> found(Predicate<ServiceEntry> filter) {
    return builder.snapshot().service("web").select(filter).stream()
        .map(entry -> entry.instance().id())
        .toList();
  }
}
