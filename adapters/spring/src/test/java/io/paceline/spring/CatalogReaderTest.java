package io.paceline.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.testing.fakes.FakeSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class CatalogReaderTest {
  private static final ServiceInstance WEB = ServiceInstance.builder("web").port(80).build();

  private final PacelineProperties properties =
      new Binder(new MapConfigurationPropertySource())
          .bindOrCreate("paceline", PacelineProperties.class);

  @Test
  void first_lookup_waits_for_the_service_to_load() {
    FakeSource source = new FakeSource();
    source.pending(true);
    CatalogReader reader = readerOf(source.serviceCatalog());
    var first =
        new PacelineReactiveDiscoveryClient(() -> reader, 0)
            .getInstances("web")
            .single()
            .toFuture();
    assertThat(first).isNotDone();

    source.put("n", WEB).pending(false);

    assertThat(first.join().getInstanceId()).isEqualTo("n/web");
  }

  @Test
  void the_list_of_services_waits_for_the_whole_catalog_to_load() {
    FakeSource source = new FakeSource();
    source.pending(true);
    CatalogReader reader = readerOf(source.serviceCatalog());

    var names =
        new PacelineReactiveDiscoveryClient(() -> reader, 0).getServices().collectList().toFuture();
    source.put("n", WEB).pending(false);

    assertThat(names.join()).containsExactly("web");
  }

  @Test
  void an_isolated_member_lists_the_services_that_it_has_just_lost() {
    SnapshotBuilder builder = new SnapshotBuilder();
    MemorySource catalog = new MemorySource();
    CatalogReader reader = readerOf(DefaultServiceCatalog.open(catalog));
    builder.freshness("web", FreshnessCause.UNAVAILABLE.partial(0, "n has stopped responding"));
    builder.freshness("db", FreshnessCause.PEER.partial(0, "m has stopped responding"));
    catalog.publish(builder.snapshot());
    assertThat(reader.services().join()).containsExactly("web");

    builder.resetFreshness("web");
    catalog.publish(builder.snapshot());
    assertThat(reader.services().join()).isEmpty();
  }

  @Test
  void a_service_that_the_agent_cannot_tell_about_is_listed_while_the_agent_responds() {
    SnapshotBuilder builder = new SnapshotBuilder();
    MemorySource catalog = new MemorySource();
    CatalogReader reader = readerOf(DefaultServiceCatalog.open(catalog));
    builder.freshness("web", FreshnessCause.UNAVAILABLE.unknown("the agent is not up to date"));
    catalog.publish(builder.snapshot());
    assertThat(reader.services().join()).containsExactly("web");

    Freshness down = FreshnessCause.UNAVAILABLE.unknown("the agent does not respond");
    builder.freshness(down);
    builder.freshness("mistyped", down);
    catalog.publish(builder.snapshot());
    assertThat(reader.services().join()).containsExactly("web");
  }

  @Test
  void unknown_service_keeps_its_instances_or_else_is_empty() {
    SnapshotBuilder builder = new SnapshotBuilder();
    MemorySource catalog = new MemorySource();
    CatalogReader own = readerOf(DefaultServiceCatalog.open(catalog));
    var client = new PacelineDiscoveryClient(() -> own, 0);
    builder.put(ServiceEntry.of(WEB, NodeEntry.builder("n", "10.0.0.1", "dc1").build()));
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).hasSize(1);
    assertThat(client.getServices()).containsExactly("web");

    builder.replace("web", List.of());
    builder.freshness(FreshnessCause.UNAVAILABLE.unknown("all peers are lost"));
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).hasSize(1);
    assertThat(client.getServices()).containsExactly("web");
    assertThat(client.getInstances("db")).isEmpty();

    builder.freshness(FreshnessCause.UNAVAILABLE.stale(0, "the agent is stopping"));
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).hasSize(1);
    assertThat(client.getServices()).containsExactly("web");

    builder.freshness(Freshness.CURRENT);
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).isEmpty();
    assertThat(client.getServices()).isEmpty();
  }

  private CatalogReader readerOf(DefaultServiceCatalog catalog) {
    return new CatalogReader(
        catalog,
        new ServiceNames(catalog, Optional.empty()),
        new DiscoveryRules(properties, QueryTags.NONE));
  }
}
