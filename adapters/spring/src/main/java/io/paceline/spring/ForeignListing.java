package io.paceline.spring;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the instances that other discovery clients report for one service and merges them with the
 * catalog's view.
 *
 * <p>If an instance appears in both, the catalog wins, because it detects a drain or crash much
 * sooner. Once a process has left the catalog, the other registry cannot bring it back. A process
 * that never managed to join the cluster still receives traffic. Thread-safe.
 */
final class ForeignListing {
  private record Union(ServiceView primary, ServiceView result) {}

  private final List<ForeignInstance> listed;

  /** The {@link ProcessMark} IDs seen in the catalog so far. Guarded by this. */
  private final Set<String> joined = new HashSet<>();

  private volatile @Nullable Union last;

  ForeignListing(List<ForeignInstance> listed) {
    this.listed = listed;
  }

  /** Returns an updated listing, or this listing if the instances are unchanged. */
  synchronized ForeignListing with(List<ForeignInstance> instances) {
    // Compare as sets, because Eureka shuffles the instances.
    if (Set.copyOf(instances).equals(Set.copyOf(listed))) {
      return this;
    }
    ForeignListing next = new ForeignListing(instances);
    next.joined.addAll(joined);
    return next;
  }

  boolean isEmpty() {
    return listed.isEmpty();
  }

  /** Merges this listing into the view, without duplicates. The result is cached per view. */
  @SuppressWarnings("ReferenceEquality") // an unchanged, non-empty view is the same object
  ServiceView addTo(ServiceView primary) {
    Union union = last;
    if (union == null
        || !(union.primary == primary || (primary.isEmpty() && union.primary.equals(primary)))) {
      union = new Union(primary, merge(primary));
      last = union;
    }
    return union.result;
  }

  private synchronized ServiceView merge(ServiceView primary) {
    joined.retainAll(Set.copyOf(listed.stream().map(listing -> mark(listing.entry())).toList()));
    Set<String> endpoints = new HashSet<>();
    for (ServiceEntry entry : primary.entries()) {
      endpoints.add(ForeignInstance.endpoint(entry.address(), entry.port()));
      if (!mark(entry).isEmpty()) {
        joined.add(mark(entry));
      }
    }
    List<ServiceEntry> all = new ArrayList<>(primary.entries());
    for (ForeignInstance other : listed) {
      if (!joined.contains(mark(other.entry()))
          && Collections.disjoint(endpoints, other.endpoints())) {
        all.add(other.entry());
        endpoints.addAll(other.endpoints());
      }
    }
    all.sort(ServiceView.ORDER);
    return ServiceView.of(primary.service(), all, primary.freshness());
  }

  private static String mark(ServiceEntry entry) {
    return entry.instance().meta().getOrDefault(ProcessMark.KEY, "");
  }
}
