package io.paceline.gossip.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.SuspicionLevel;
import io.paceline.gossip.internal.message.PeerAddress;
import java.net.InetAddress;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PeerTableTest {
  private static final PeerAddress ADDRESS =
      new PeerAddress(InetAddress.getLoopbackAddress(), 7946);

  private static CatalogPeer peer(String name, SuspicionLevel suspicion) {
    NodeEntry node = NodeEntry.builder(name, ADDRESS.host(), "dc1").build();
    return new CatalogPeer(name, ADDRESS, node, 1, suspicion, null, false);
  }

  @Test
  void a_successor_keeps_the_address_of_a_member_that_fails_afterwards() {
    PeerTable peers = new PeerTable(new Random(1));
    peers.put(peer("old", SuspicionLevel.NONE));
    peers.put(peer("new", SuspicionLevel.NONE));
    peers.put(peer("old", SuspicionLevel.SUSPECTED));
    peers.remove("old");
    assertThat(peers.capableAt(ADDRESS)).isEqualTo(peer("new", SuspicionLevel.NONE));
  }
}
