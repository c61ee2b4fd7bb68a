package io.paceline.consul.internal.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RegistrySyncTest {
  @Test
  void own_services_reach_consul_but_not_what_was_found_on_the_link() {
    ServiceInstance own = ServiceInstance.builder("web").port(80).build();
    ServiceInstance found =
        ServiceInstance.builder("db").port(0).meta(Map.of(Origin.META, "mdns")).build();
    CatalogSnapshot published = new SnapshotBuilder().snapshot();

    assertThat(RegistrySync.wanted(List.of(own, found), published, "a")).containsOnlyKeys("web");
  }

  @Test
  void of_two_ids_that_consul_cannot_tell_apart_only_the_first_is_written() {
    ServiceInstance first = ServiceInstance.builder("web").id("a").port(80).build();
    ServiceInstance second = ServiceInstance.builder("db").id("A").port(81).build();
    CatalogSnapshot published = new SnapshotBuilder().snapshot();

    assertThat(RegistrySync.wanted(List.of(first, second), published, "n")).containsOnlyKeys("a");
    assertThat(RegistrySync.wanted(List.of(second), published, "n")).containsOnlyKeys("A");
  }
}
