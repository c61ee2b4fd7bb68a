package io.paceline.dns;

import io.paceline.service.CatalogSnapshot;
import io.paceline.service.NodeEntry;
import io.paceline.service.ServiceView;

/**
 * What an answer was made from: it may be given again as long as the catalog still shows the very
 * same objects, and the time has not come. Catalogs replace the view of a service when, and only
 * when, that service changes, so two references are compared and nothing else.
 */
@FunctionalInterface
@SuppressWarnings("ReferenceEquality") // equality would be right, too, and far slower
interface CacheDependency {
  boolean isIn(CatalogSnapshot catalog);

  /** When a drain or a warm-up changes the answer by itself. */
  default long validUntilEpochMillis() {
    return Long.MAX_VALUE;
  }

  static CacheDependency of(ServiceView view) {
    return catalog -> catalog.service(view.service()) == view;
  }

  static CacheDependency of(ServiceView view, long validUntilEpochMillis) {
    return of(of(view), validUntilEpochMillis);
  }

  /** Nothing in the catalog, but the time. */
  static CacheDependency until(long epochMillis) {
    return of(catalog -> true, epochMillis);
  }

  private static CacheDependency of(CacheDependency catalog, long validUntilEpochMillis) {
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

  /** Both of them. */
  default CacheDependency and(CacheDependency other) {
    return of(
        catalog -> isIn(catalog) && other.isIn(catalog),
        Math.min(validUntilEpochMillis(), other.validUntilEpochMillis()));
  }

  static CacheDependency of(NodeEntry node) {
    return catalog -> catalog.node(node.name()).orElse(null) == node;
  }

  static CacheDependency of(CatalogSnapshot whole) {
    return catalog -> catalog == whole;
  }
}
