package io.paceline.dns.internal.mdns;

import static io.paceline.dns.internal.mdns.VirtualLink.ip;
import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.Bytes;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.snapshot.FreshnessCause;
import io.paceline.catalog.internal.snapshot.InstanceBuilder;
import io.paceline.catalog.internal.snapshot.Origin;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportCandidatesTest {
  private final ImportCandidates imports = new ImportCandidates("n1");

  static DiscoveredInstance seen(String label, String host) {
    return new DiscoveredInstance(
        label, "_ipp._tcp.local.", host + ".local.", ip("10.0.0.9"), 631, Bytes.EMPTY);
  }

  private static ServiceInstance at(String node, DiscoveredInstance instance) {
    return InstanceBuilder.from(Origin.Kind.MDNS.mark(instance.toInstance())).node(node).build();
  }

  private boolean isSelected(DiscoveredInstance instance, CatalogSnapshot catalog) {
    return imports.select(List.of(instance), catalog).contains(instance);
  }

  @Test
  void a_device_is_not_imported_while_it_is_registered_by_hand() {
    ServiceInstance own =
        InstanceBuilder.of("ipp").node("n2").address("10.0.0.9").port(631).build();
    assertThat(isSelected(seen("a", "printer"), Catalogs.of(own))).isFalse();
    assertThat(isSelected(seen("a", "printer"), Catalogs.of())).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"paceline-n2", "paceline-n2-3"})
  void a_members_host_is_not_imported_even_after_the_member_has_gone(String host) {
    ServiceInstance other = InstanceBuilder.of("db").port(0).node("n2").build();
    assertThat(isSelected(seen("a", host), Catalogs.of(other))).isFalse();
    assertThat(isSelected(seen("b", host), Catalogs.of())).isFalse();
  }

  @Test
  void a_member_with_a_configured_host_name_is_recognized_by_its_instance() {
    ServiceInstance own = InstanceBuilder.of("ipp").node("n2").port(631).build();
    assertThat(isSelected(seen("ipp-n2", "custom"), Catalogs.of(own))).isFalse();
    assertThat(isSelected(seen("ipp-n2", "custom"), Catalogs.of())).isFalse();
  }

  @Test
  void another_cluster_is_imported_once_the_members_are_known_but_no_instance_at_an_address_host() {
    SnapshotBuilder joining = new SnapshotBuilder();
    joining.freshness(FreshnessCause.UNAVAILABLE.unknown("joining"));
    assertThat(isSelected(seen("a", "printer"), joining.snapshot())).isTrue();
    assertThat(isSelected(seen("a", "paceline-x"), joining.snapshot())).isFalse();
    assertThat(isSelected(seen("a", "paceline-x"), Catalogs.of())).isTrue();
    assertThat(isSelected(seen("a", "paceline-addr-0a000009"), Catalogs.of())).isFalse();
  }

  @Test
  void an_instance_that_several_nodes_see_is_imported_by_exactly_one() {
    List<String> chosen = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      DiscoveredInstance instance = seen("printer " + i, "printer");
      var all = Catalogs.of(at("n1", instance), at("n2", instance), at("n3", instance));
      List<String> importers =
          Stream.of("n1", "n2", "n3")
              .filter(node -> !new ImportCandidates(node).select(List.of(instance), all).isEmpty())
              .toList();
      assertThat(importers).as("importers of %s", instance.id()).hasSize(1);
      chosen.addAll(importers);
    }
    assertThat(chosen).as("the work is shared").contains("n1", "n2", "n3");
  }

  @Test
  void another_node_takes_over_when_the_importer_leaves() {
    List<DiscoveredInstance> link = List.of(seen("a", "printer"));
    var both = Catalogs.of(at("n1", link.get(0)), at("n2", link.get(0)));
    ImportCandidates loser =
        imports.select(link, both).isEmpty() ? imports : new ImportCandidates("n2");
    assertThat(loser.select(link, both)).isEmpty();
    assertThat(loser.select(link, Catalogs.of())).hasSize(1);
  }
}
