package io.paceline.catalog.balancer.engine;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.RemoteDatacenter;
import io.paceline.catalog.ServiceView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A service's instances in one datacenter.
 *
 * @param remote null for the local datacenter
 */
record Origin(@Nullable RemoteDatacenter remote, ServiceView view) {
  /** Returns the local datacenter followed by the service's failover datacenters. */
  static List<Origin> allOf(String service, CatalogSnapshot snapshot) {
    List<Origin> all = new ArrayList<>();
    all.add(new Origin(null, snapshot.service(service)));
    for (RemoteDatacenter remote : snapshot.failoverOrder(service)) {
      if (remote.allowsFailover()) {
        all.add(new Origin(remote, remote.catalog().service(service)));
      }
    }
    return all;
  }

  /** Returns the name of a linked datacenter, or an empty string for the local one. */
  String name() {
    return remote == null ? "" : remote.name();
  }

  /**
   * Returns whether the view is unchanged. Comparing references is not enough, because each lookup
   * of a missing service returns a new view.
   */
  @SuppressWarnings("ReferenceEquality") // non-empty views are replaced only when they change
  boolean shows(ServiceView other) {
    return view == other
        || (view.isEmpty() && other.isEmpty() && view.freshness().equals(other.freshness()));
  }

  /** Returns whether the service is unknown in this origin. Outages elsewhere are ignored. */
  boolean isUnknownIn(CatalogSnapshot snapshot) {
    if (remote == null) {
      return snapshot.service(view.service()).isUnknown();
    }
    return snapshot
        .remote(remote.name())
        .map(it -> it.catalog().service(view.service()).isUnknown())
        .orElse(!snapshot.remotesFreshness().isCurrent());
  }
}
