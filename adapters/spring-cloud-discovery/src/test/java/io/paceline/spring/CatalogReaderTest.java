package io.paceline.spring;

import static io.paceline.catalog.HealthStatus.PASSING;
import static io.paceline.testing.fakes.FakeDatacenters.web;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.fakes.FakeDatacenters;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class CatalogReaderTest {
  private final FakeDatacenters world = new FakeDatacenters();
  private final CatalogReader reader =
      new CatalogReader(
          world.catalog,
          new Binder(new MapConfigurationPropertySource())
              .bindOrCreate("paceline", PacelineProperties.class));

  @Test
  void first_lookup_waits_for_the_import_and_later_ones_prefer_local_instances() {
    CompletableFuture<Void> imported = world.linkSlowly("dc2");
    var first =
        new PacelineReactiveDiscoveryClient(reader, 0).getInstances("web").single().toFuture();
    world.put("dc2", web(PASSING));
    imported.complete(null);
    assertThat(first.join().getMetadata())
        .containsEntry("datacenter", "dc2")
        .containsEntry("stale", "false");
    assertThat(reader.services()).containsExactly("web");

    world.put("dc1", web(PASSING));
    assertThat(new PacelineDiscoveryClient(reader, 0).getInstances("web"))
        .extracting(one -> one.getHost())
        .containsExactly("10.0.0.1");
  }
}
