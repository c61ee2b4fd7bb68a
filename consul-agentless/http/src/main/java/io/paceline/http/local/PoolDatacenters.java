package io.paceline.http.local;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.snapshot.Difference;
import io.paceline.common.collect.Multiset;
import java.util.Collection;
import java.util.List;

/** An index of the datacenters of a catalog's nodes, updated by differences. Thread-safe. */
public final class PoolDatacenters {
  private Collection<NodeEntry> nodes = List.of();
  private Multiset<String> names = Multiset.empty();

  /** The distinct names, as the nodes spell them. */
  public synchronized List<String> of(CatalogSnapshot catalog) {
    for (Difference<NodeEntry> change : Difference.ofNodes(nodes, catalog.nodes())) {
      if (change.before() != null) {
        names = names.plus(change.before().datacenter(), -1);
      }
      if (change.after() != null) {
        names = names.plus(change.after().datacenter(), 1);
      }
    }
    nodes = catalog.nodes();
    return names.elements();
  }
}
