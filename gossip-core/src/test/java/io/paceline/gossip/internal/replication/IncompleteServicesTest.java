package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Suspicion;
import io.paceline.gossip.internal.replication.VirtualCatalogs.Node;
import io.paceline.testing.Promise;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IncompleteServicesTest {
  private final VirtualCatalogs cluster = new VirtualCatalogs(1);
  private final Node reader = cluster.start("reader", 0);

  @Test
  @Promise("F5")
  void a_service_is_unknown_until_the_last_member_that_lists_it_is_down() {
    announce("a", 1, "IPP,,ipp");
    announce("b", 1, "ipp");
    cluster.notifyDown("a");
    assertThat(reader.snapshot().service("ipp").isUnknown()).isTrue();
    assertThat(reader.snapshot().service("web").isAbsent()).isTrue();
    cluster.notifyDown("b");
    assertThat(reader.snapshot().service("ipp").isAbsent()).isTrue();
  }

  @Test
  void a_member_without_a_catalog_cannot_make_a_service_unknown() {
    announce("serf", 0, "ipp");
    assertThat(reader.snapshot().service("ipp").isAbsent()).isTrue();
  }

  private void announce(String name, int protocol, String incomplete) {
    NodeEntry node =
        NodeEntry.builder(name, "10.0.0.9", "dc1")
            .meta(Map.of(CatalogProtocol.INCOMPLETE_TAG, incomplete))
            .build();
    reader.catalog.onMemberUp(
        cluster.now(), new CatalogPeer(name, reader.address, node, protocol, Suspicion.NONE, null));
  }
}
