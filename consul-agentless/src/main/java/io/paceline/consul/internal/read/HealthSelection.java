package io.paceline.consul.internal.read;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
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

  /** Returns what a URL selects, or empty if it does not list the instances of a service. */
  public static Optional<HealthSelection> of(String path, Map<String, List<String>> query) {
    boolean passing =
        query.getOrDefault("passing", List.of()).stream()
            .limit(1)
            .anyMatch(value -> !value.matches("(?i)0|f|false"));
    return Stream.of(ListFormat.values())
        .filter(format -> path.startsWith(format.path()))
        .findFirst()
        .map(
            format ->
                new HealthSelection(
                    format,
                    path.substring(format.path().length()),
                    passing && format == ListFormat.HEALTH,
                    query.getOrDefault("tag", List.of()).stream()
                        .filter(tag -> !tag.isEmpty())
                        .toList(),
                    UNDERSTOOD.containsAll(query.keySet())));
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
