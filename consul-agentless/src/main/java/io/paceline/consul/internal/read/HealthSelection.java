package io.paceline.consul.internal.read;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.consul.internal.message.PassingParameter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The instances that a client has asked for, and their format.
 *
 * @param passing whether all of an instance's checks must pass. In Consul, a drain is a check too
 * @param tags the tags that an instance must have
 * @param isComplete whether the request has no other condition, such as a filter expression
 */
public record HealthSelection(
    ListFormat format, String service, boolean passing, List<String> tags, boolean isComplete) {
  /** With any other parameter, we can't tell whether the servers would list an instance. */
  private static final Set<String> UNDERSTOOD =
      Set.of("passing", "tag", "dc", "ns", "partition", "near", "pretty");

  /** Returns what a URL selects, or empty if it is no valid read of a service's instances. */
  public static Optional<HealthSelection> of(String path, Map<String, List<String>> query) {
    return Stream.of(ListFormat.values())
        .filter(format -> path.startsWith(format.path()))
        .findFirst()
        .flatMap(format -> of(format, path.substring(format.path().length()), query));
  }

  private static Optional<HealthSelection> of(
      ListFormat format, String service, Map<String, List<String>> query) {
    List<String> tags =
        query.getOrDefault("tag", List.of()).stream().filter(tag -> !tag.isEmpty()).toList();
    boolean isComplete = UNDERSTOOD.containsAll(query.keySet());
    return (format == ListFormat.HEALTH ? PassingParameter.parse(query) : Optional.of(false))
        .map(passing -> new HealthSelection(format, service, passing, tags, isComplete));
  }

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
