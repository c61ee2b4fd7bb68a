package io.paceline.gossip.engine;

import io.paceline.gossip.replication.CatalogPeer;
import io.paceline.gossip.replication.PreloadedPeers;
import io.paceline.gossip.serf.PreloadedEntries;
import io.paceline.gossip.swim.MemberIndex;
import io.paceline.gossip.swim.SwimMember;
import io.paceline.gossip.swim.WatchRing;
import java.util.List;

/**
 * The members of a converged cluster, in the form in which each layer holds them. An engine that
 * starts with them neither verifies, broadcasts nor reports them. A large simulated cluster starts
 * this way, because individual joins would spread n² updates. Immutable: all engines share one
 * copy, and each pays only for its later changes (ADR 51).
 */
public record PreloadedMembers(
    MemberIndex swim, WatchRing ring, PreloadedEntries serf, PreloadedPeers catalog) {
  /** From alive members with different names, which may include the local one. */
  public static PreloadedMembers of(List<SwimMember> members) {
    PreloadedEntries entries = new PreloadedEntries(members);
    List<CatalogPeer> peers =
        members.stream()
            .map(member -> CatalogPeer.of(member, entries.tags(member.name())))
            .toList();
    WatchRing ring =
        WatchRing.of(
            peers.stream().filter(peer -> peer.protocol() > 0).map(CatalogPeer::name).toList());
    return new PreloadedMembers(MemberIndex.of(members), ring, entries, new PreloadedPeers(peers));
  }
}
