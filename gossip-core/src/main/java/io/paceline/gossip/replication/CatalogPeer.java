package io.paceline.gossip.replication;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Suspicion;
import io.paceline.gossip.message.PeerAddress;
import java.util.Map;

/**
 * What the catalog needs to know of a member that is alive or suspect.
 *
 * @param name the member's name
 * @param address where its packets and streams go
 * @param node how the catalog shows it
 * @param protocol its catalog protocol, from its tag {@value CatalogProtocol#TAG}; 0 if it does not
 *     have one, and then it is never sent anything
 * @param suspicion whether it is suspect
 */
public record CatalogPeer(
    String name, PeerAddress address, NodeEntry node, int protocol, Suspicion suspicion) {

  /** The datacenter of a member with these tags; the default is Consul's. */
  public static String datacenter(Map<String, String> tags) {
    return tags.getOrDefault("dc", "dc1");
  }

  boolean isCapable() {
    return protocol > 0;
  }
}
