package io.paceline.consul.internal.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.lookup.DefaultServiceCatalog;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.consul.internal.cluster.SingleNodeCluster;
import io.paceline.consul.internal.gossip.FakeCluster;
import io.paceline.testing.CapturedLog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class RegistryReaderTest {
  @RegisterExtension final CapturedLog log = new CapturedLog();

  private static List<String> selectedIds(ServiceInstance... registered) {
    try (DefaultServiceCatalog catalog = DefaultServiceCatalog.open(new MemorySource())) {
      RegistryReader reader = new RegistryReader(new FakeCluster("a", catalog));
      return reader.select(List.of(registered)).stream().map(ServiceInstance::id).toList();
    }
  }

  @Test
  void instance_that_consul_forbids_does_not_keep_the_others_from_being_written() {
    ServiceInstance invalid =
        ServiceInstance.builder("db").port(0).meta(Map.of("consul-role", "")).build();
    ServiceInstance valid = ServiceInstance.builder("web").port(80).build();

    assertThat(selectedIds(invalid, valid)).containsExactly("web");
  }

  @Test
  void escaped_meta_key_is_reported_once() {
    Map<String, String> meta = Map.of("management.port", "1", "plain", "2");
    ServiceInstance web = ServiceInstance.builder("web").port(80).meta(meta).build();
    ServiceInstance db = ServiceInstance.builder("db").port(81).meta(meta).build();
    try (DefaultServiceCatalog catalog = DefaultServiceCatalog.open(new MemorySource())) {
      RegistryReader reader = new RegistryReader(new FakeCluster("a", catalog));
      reader.select(List.of(web));
      reader.select(List.of(web, db));
    }

    assertThat(log.text())
        .containsOnlyOnce("\"management.port\"")
        .contains("paceline-key-management_2eport")
        .doesNotContain("plain");
  }

  @Test
  void own_services_reach_consul_but_not_what_was_found_on_the_link() {
    ServiceInstance own = ServiceInstance.builder("web").port(80).build();
    ServiceInstance found =
        ServiceInstance.builder("db").port(0).meta(Map.of(Origin.META, "mdns")).build();

    assertThat(selectedIds(own, found)).containsExactly("web");
  }

  @Test
  void of_two_ids_that_consul_cannot_tell_apart_only_the_first_is_written() {
    ServiceInstance first = ServiceInstance.builder("web").id("a").port(80).build();
    ServiceInstance second = ServiceInstance.builder("db").id("A").port(81).build();

    assertThat(selectedIds(first, second)).containsExactly("a");
    assertThat(selectedIds(second)).containsExactly("A");
  }

  @Test
  void only_a_change_of_this_member_reads_its_instances_again() {
    NodeConfig node = NodeConfig.of("a", "10.0.0.1");
    NodeEntry self = NodeEntry.builder("a", "10.0.0.1", "").build();
    NodeEntry peer = NodeEntry.builder("b", "10.0.0.2", "").build();
    try (var cluster = new SingleNodeCluster(self, () -> null, instance -> {})) {
      cluster.registry().register("web", 80);
      ServiceInstance own = cluster.registry().registrations().get(0);
      RegistryReader reader = new RegistryReader(cluster);
      SnapshotBuilder catalog = new SnapshotBuilder();
      DesiredState first = reader.read(node, catalog.snapshot());

      catalog.putNode(peer);
      catalog.put(ServiceEntry.of(InstanceBuilder.from(own).node("b").build(), peer));
      assertThat(reader.read(node, catalog.snapshot())).isSameAs(first);

      catalog.put(ServiceEntry.of(own, self));
      assertThat(reader.read(node, catalog.snapshot())).isNotSameAs(first);

      cluster.registry().register("db", 81);
      assertThat(reader.read(node, catalog.snapshot()).services()).hasSize(2);
    }
  }
}
