package io.paceline.dns.internal.records;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Freshness;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.internal.snapshot.ChangeToken;

/**
 * The catalog data that a cached response depends on. The response is valid until it expires or the
 * catalog replaces that data. A catalog replaces a service's view if and only if the service
 * changes, so comparing references is enough.
 *
 * <p>A dependency holds no strong references to catalog data. The cache would not account for the
 * retained memory, and an entry that is never queried again lingers until it is evicted.
 */
@FunctionalInterface
public interface CacheDependency {
  boolean isIn(CatalogSnapshot catalog);

  /**
   * Returns the time at which warm-up will change the response, even if the catalog is unchanged.
   */
  default long validUntilEpochMillis() {
    return Long.MAX_VALUE;
  }

  static CacheDependency of(ServiceView view) {
    String service = view.service();
    if (view.isEmpty()) {
      Freshness freshness = view.freshness();
      return now ->
          now.service(service).isEmpty() && now.service(service).freshness().equals(freshness);
    }
    ChangeToken token = ChangeToken.of(view);
    return now -> token.refersTo(now.service(service));
  }

  /** Returns a dependency that ignores the catalog and expires at the given time. */
  static CacheDependency until(long epochMillis) {
    return of(_ -> true, epochMillis);
  }

  /** Returns a copy of the dependency that expires at the given time. */
  static CacheDependency of(CacheDependency catalog, long validUntilEpochMillis) {
    return new CacheDependency() {
      @Override
      public boolean isIn(CatalogSnapshot snapshot) {
        return catalog.isIn(snapshot);
      }

      @Override
      public long validUntilEpochMillis() {
        return validUntilEpochMillis;
      }
    };
  }

  /** Returns a dependency that is valid only while both this one and the other are valid. */
  default CacheDependency and(CacheDependency other) {
    return of(
        catalog -> isIn(catalog) && other.isIn(catalog),
        Math.min(validUntilEpochMillis(), other.validUntilEpochMillis()));
  }

  /** Returns a dependency on a node and on the catalog's freshness. */
  static CacheDependency of(NodeEntry node, Freshness freshness) {
    String name = node.name();
    ChangeToken token = ChangeToken.of(node);
    return now ->
        now.nodeFreshness(name).equals(freshness)
            && now.node(name).filter(token::refersTo).isPresent();
  }

  /** Returns a dependency on the list of nodes. */
  static CacheDependency ofNodes(CatalogSnapshot snapshot) {
    ChangeToken token = ChangeToken.of(snapshot.nodes());
    return now -> token.refersTo(now.nodes());
  }

  static CacheDependency of(CatalogSnapshot whole) {
    long version = whole.version();
    return now -> now.version() == version;
  }
}
