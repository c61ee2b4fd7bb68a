package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.testing.Promise;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CatalogPeerTest {
  @Test
  @Promise("G8")
  void an_invalid_datacenter_counts_as_none() {
    assertThat(CatalogPeer.datacenter(Map.of("dc", "east"))).isEqualTo("east");
    for (String invalid : List.of("", "east\n", "x".repeat(256))) {
      assertThat(CatalogPeer.datacenter(Map.of("dc", invalid)))
          .isEqualTo(CatalogPeer.datacenter(Map.of()));
    }
  }
}
