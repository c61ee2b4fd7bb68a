package io.paceline.catalog;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.internal.eligibility.EntryFilter;
import io.paceline.common.internal.validation.Names;
import java.util.function.Predicate;

/**
 * Filters for a lookup. Combine them with {@link Predicate#and}. Filters that were built from equal
 * arguments are equal, so a chooser can reuse their results.
 */
public final class ServiceFilter {
  private ServiceFilter() {}

  /** Returns a filter for instances with the given tag. Case is ignored, as in Consul's DNS. */
  public static Predicate<ServiceEntry> tag(String tag) {
    return EntryFilter.of("tag", tag, entry -> hasTag(entry, tag));
  }

  private static boolean hasTag(ServiceEntry entry, String tag) {
    for (String each : entry.instance().tags()) { // hot path, so avoid a stream
      if (Names.equal(tag, each)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a filter for passing instances, which leaves out those with a warning too. */
  public static Predicate<ServiceEntry> passing() {
    return EntryFilter.of(
        "status", "passing", entry -> entry.instance().health() == HealthStatus.PASSING);
  }

  /**
   * Returns a filter for instances in the given zone. An empty string matches instances with no
   * zone.
   */
  public static Predicate<ServiceEntry> zone(String zone) {
    return EntryFilter.of("zone", zone, entry -> entry.instance().zone().orElse("").equals(zone));
  }

  /** Returns a filter for instances whose metadata has this key and value. Case matters. */
  public static Predicate<ServiceEntry> meta(String key, String value) {
    return EntryFilter.of(
        "meta." + requireNonNull(key, "key"),
        value,
        entry -> value.equals(entry.instance().meta().get(key)));
  }
}
