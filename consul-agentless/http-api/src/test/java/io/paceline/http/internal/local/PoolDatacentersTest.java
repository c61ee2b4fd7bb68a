package io.paceline.http.internal.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import org.junit.jupiter.api.Test;

class PoolDatacentersTest {
  private final SnapshotBuilder catalog = new SnapshotBuilder();
  private final PoolDatacenters datacenters = new PoolDatacenters();

  private CatalogSnapshot put(String node, String datacenter) {
    catalog.putNode(NodeEntry.builder(node, "10.0.0.1", datacenter).build());
    return catalog.snapshot();
  }

  @Test
  void a_datacenter_exists_as_long_as_one_of_its_nodes() {
    put("a", "east");
    assertThat(datacenters.of(put("b", "east"))).containsExactly("east");
    assertThat(datacenters.of(put("a", "west"))).containsExactly("east", "west");
    catalog.removeNode("b");
    assertThat(datacenters.of(catalog.snapshot())).containsExactly("west");
  }

  @Test
  void a_request_with_an_older_snapshot_gets_the_names_of_that_snapshot() {
    CatalogSnapshot older = put("a", "east");
    assertThat(datacenters.of(put("a", "west"))).containsExactly("west");
    assertThat(datacenters.of(older)).containsExactly("east");
  }
}
