package io.paceline.dns.records;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Failover;
import io.paceline.catalog.NodeEntry;
import io.paceline.catalog.ServiceView;
import java.util.List;

/**
 * The catalog data that a cached response depends on. The response is valid until it expires or the
 * catalog replaces these objects. Catalogs replace a service's view exactly when the service
 * changes, so comparing references suffices.
 */
@FunctionalInterface
@SuppressWarnings("ReferenceEquality") // equality would be right, too, and far slower
public interface CacheDependency {
  boolean isIn(CatalogSnapshot catalog);

  /** When a drain or a warm-up changes the response without a catalog change. */
  default long validUntilEpochMillis() {
    return Long.MAX_VALUE;
  }

  static CacheDependency of(ServiceView view) {
    return catalog -> catalog.service(view.service()) == view;
  }

  static CacheDependency of(ServiceView view, long validUntilEpochMillis) {
    return of(of(view), validUntilEpochMillis);
  }

  /** A service in all datacenters, of which any may have no instance. */
  static CacheDependency ofService(
      CatalogSnapshot snapshot, String service, long validUntilEpochMillis) {
    ServiceView local = snapshot.service(service);
    List<?> remote = Failover.inputs(snapshot, service);
    CacheDependency here = local.isEmpty() ? now -> now.service(service).isEmpty() : of(local);
    return of(
        now -> here.isIn(now) && Failover.inputs(now, service).equals(remote),
        validUntilEpochMillis);
  }

  /** A dependency on time only. */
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
