package io.paceline.dns.zone;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.eligibility.SelectionContext;
import io.paceline.dns.records.CacheDependency;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service that a name refers to, before filtering by health and policy.
 *
 * @param entries the instances, regardless of health
 * @param context the client, as seen from the datacenter of the instances
 * @param distance the linked datacenter's 1-based position in the failover order, or 0 if the
 *     lookup did not fail over
 * @param dependency the catalog data behind the entries; null if they must not be cached
 */
record Candidates(
    List<ServiceEntry> entries,
    SelectionContext context,
    int distance,
    @Nullable CacheDependency dependency) {

  /** Returns a selection's cache dependency, which draining or warm-up can also invalidate. */
  @Nullable CacheDependency dependencyOf(SelectedInstances selected) {
    return dependency == null
        ? null
        : CacheDependency.of(dependency, selected.validUntilEpochMillis());
  }
}
