package io.paceline.http.internal.local;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.internal.snapshot.Difference;
import io.paceline.common.internal.collect.Multiset;
import java.util.Collection;
import java.util.List;

/** An incrementally updated index of the datacenters in a catalog. Thread-safe. */
public final class PoolDatacenters {
  private Collection<NodeEntry> nodes = List.of();
  private Multiset<String> names = Multiset.empty();

  /** Returns the distinct datacenter names, in their original case. */
  public synchronized List<String> of(CatalogSnapshot catalog) {
    for (Difference<NodeEntry> change : Difference.ofNodes(nodes, catalog.nodes())) {
      if (change.before() != null) {
        names = names.plus(change.before().dc(), -1);
      }
      if (change.after() != null) {
        names = names.plus(change.after().dc(), 1);
      }
    }
    nodes = catalog.nodes();
    return names.elements();
  }
}
