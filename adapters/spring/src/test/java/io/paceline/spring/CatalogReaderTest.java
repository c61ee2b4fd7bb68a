package io.paceline.spring;

import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.testing.fakes.FakeDatacenters.web;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.front.CatalogFront;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import io.paceline.catalog.source.MemorySource;
import io.paceline.testing.fakes.FakeDatacenters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class CatalogReaderTest {
  private final FakeDatacenters world = new FakeDatacenters();
  private final PacelineProperties properties =
      new Binder(new MapConfigurationPropertySource())
          .bindOrCreate("paceline", PacelineProperties.class);
  private final CatalogReader reader =
      new CatalogReader(world.catalog, new DiscoveryRules(properties));

  @Test
  void first_lookup_waits_for_the_import_and_later_ones_prefer_local_instances() {
    CompletableFuture<Void> imported = world.linkSlowly("dc2");
    var first =
        new PacelineReactiveDiscoveryClient(() -> reader, 0)
            .getInstances("web")
            .single()
            .toFuture();
    world.put("dc2", web(PASSING));
    imported.complete(null);
    assertThat(first.join().getMetadata())
        .containsEntry("datacenter", "dc2")
        .containsEntry("stale", "false");
    assertThat(reader.services()).containsExactly("web");

    world.put("dc1", web(PASSING));
    assertThat(new PacelineDiscoveryClient(() -> reader, 0).getInstances("web"))
        .extracting(one -> one.getHost())
        .containsExactly("10.0.0.1");
  }

  @Test
  void unknown_service_keeps_its_instances_or_else_fails_with_the_reason() {
    SnapshotBuilder builder = new SnapshotBuilder();
    MemorySource catalog = new MemorySource();
    CatalogReader own =
        new CatalogReader(CatalogFront.open(catalog), new DiscoveryRules(properties));
    var client = new PacelineDiscoveryClient(() -> own, 0);
    builder.put(
        ServiceEntry.of(web(PASSING).build(), NodeEntry.builder("n", "10.0.0.1", "dc1").build()));
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).hasSize(1);
    assertThat(client.getServices()).containsExactly("web");

    builder.replace("web", List.of());
    builder.freshness(Cause.UNAVAILABLE.unknown("all peers are lost"));
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).hasSize(1);
    assertThat(client.getServices()).containsExactly("web");
    assertThatThrownBy(() -> client.getInstances("db"))
        .isInstanceOf(ServiceUnknownException.class)
        .hasMessageContaining("all peers are lost");

    builder.freshness(Cause.UNAVAILABLE.stale(0, "the agent is stopping"));
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).hasSize(1);
    assertThat(client.getServices()).containsExactly("web");

    builder.freshness(Freshness.CURRENT);
    catalog.publish(builder.snapshot());
    assertThat(client.getInstances("web")).isEmpty();
    assertThat(client.getServices()).isEmpty();
  }
}
