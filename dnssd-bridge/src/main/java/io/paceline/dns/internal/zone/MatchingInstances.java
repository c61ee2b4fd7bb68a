package io.paceline.dns.internal.zone;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.dns.internal.records.CacheDependency;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The service instances that match a name, before filtering by health and policy.
 *
 * @param entries the instances, regardless of health
 * @param context the client's selection context
 * @param dependency the catalog data that the entries depend on, or null if they must not be cached
 */
record MatchingInstances(
    List<ServiceEntry> entries, SelectionContext context, @Nullable CacheDependency dependency) {

  /**
   * Returns the cache dependency for a selection. It also expires when warm-up changes the
   * selection.
   */
  @Nullable CacheDependency dependencyOf(SelectedInstances selected) {
    return dependency == null
        ? null
        : CacheDependency.of(dependency, selected.validUntilEpochMillis());
  }
}
