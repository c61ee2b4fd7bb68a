package io.paceline.gossip.replication;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.snapshot.SnapshotBuilder;
import java.util.List;

/** The catalog's peers and nodes of a converged cluster, shared by simulated engines. Immutable. */
public final class PreloadedPeers {
  final PeerTable.Index index;
  final CatalogSnapshot nodes;

  /** Creates the state of a catalog that has seen these members join. */
  public PreloadedPeers(List<CatalogPeer> members) {
    PeerTable.Index all = PeerTable.Index.EMPTY;
    SnapshotBuilder builder = new SnapshotBuilder();
    for (CatalogPeer member : members) {
      all = all.with(member);
      builder.putNode(member.node());
    }
    index = all;
    nodes = builder.snapshot();
  }
}
