package io.paceline.consul.internal.read;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import java.util.List;

/**
 * The instances that a client has asked for, and their format.
 *
 * @param passing whether all of an instance's checks must pass. In Consul, a drain is a check too
 * @param tags the tags that an instance must have
 * @param isComplete whether the request has no other condition, such as a filter expression
 */
public record HealthSelection(
    ListFormat format, String service, boolean passing, List<String> tags, boolean isComplete) {
  /** Returns whether the servers would list this version of an instance. */
  boolean admits(ServiceEntry entry) {
    boolean isPassing =
        entry.instance().health() == HealthStatus.PASSING
            && entry.instance().drainingUntil().isEmpty();
    return (isPassing || !passing)
        && tags.stream().allMatch(tag -> ServiceFilter.tag(tag).test(entry));
  }

  /**
   * Like {@link #admits}, but for an instance whose tags in Consul, which may differ, are unknown.
   */
  boolean admitsUnlisted(ServiceEntry entry) {
    return admits(entry) && (tags.isEmpty() || !entry.instance().enableTagOverride());
  }
}
