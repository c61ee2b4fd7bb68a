package io.paceline.gossip.engine;

import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.Suspicion;
import io.paceline.gossip.message.SwimState;
import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.CatalogProtocol;
import io.paceline.gossip.swim.SwimMember;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts cluster members to catalog nodes. */
final class CatalogPeers {

  private static final Pattern PROTOCOL = Pattern.compile("[1-9][0-9]{0,3}");

  private CatalogPeers() {}

  static CatalogPeer of(SwimMember member, Map<String, String> tags) {
    boolean suspect = member.state() == SwimState.SUSPECT;
    return of(member, tags, suspect ? Suspicion.SUSPECTED : Suspicion.NONE);
  }

  static CatalogPeer of(SwimMember member, Map<String, String> tags, Suspicion suspicion) {
    NodeEntry node =
        NodeEntry.builder(member.name(), member.address().host(), CatalogPeer.datacenter(tags))
            .meta(tags)
            .build();
    return new CatalogPeer(member.name(), member.address(), node, protocol(tags), suspicion);
  }

  private static int protocol(Map<String, String> tags) {
    String announced = tags.getOrDefault(CatalogProtocol.TAG, "");
    return PROTOCOL.matcher(announced).matches() ? Integer.parseInt(announced) : 0;
  }
}
