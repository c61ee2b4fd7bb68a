package io.paceline.spring;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.SnapshotBuilder;
import io.paceline.common.internal.validation.Names;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot whose lookups include the instances of other registries. List operations cover only
 * the catalog, because Spring's composite client already merges service names.
 *
 * @param listings the other registries' listings, keyed by lowercase service name
 * @param changes how many times the listings have changed
 */
record UnionSnapshot(CatalogSnapshot primary, Map<String, ForeignListing> listings, long changes)
    implements CatalogSnapshot {

  @Override
  public ServiceView service(String name) {
    ForeignListing listing = listings.get(Names.lowerCase(name));
    return listing == null ? primary.service(name) : listing.addTo(primary.service(name));
  }

  @Override
  public long version() {
    return primary.version() + changes;
  }

  @Override
  public Freshness freshness() {
    return primary.freshness();
  }

  @Override
  public Freshness sourceFreshness() {
    return primary.sourceFreshness();
  }

  @Override
  public Optional<String> problem() {
    return primary.problem();
  }

  @Override
  public Collection<ServiceView> services() {
    return primary.services();
  }

  @Override
  public Optional<NodeEntry> node(String name) {
    return primary.node(name);
  }

  @Override
  public Collection<NodeEntry> nodes() {
    return primary.nodes();
  }

  @Override
  public String toString() {
    return SnapshotBuilder.describe(this);
  }
}
