package io.paceline.catalog;

import io.paceline.common.validation.Names;
import java.util.function.Predicate;

/** Filters for a lookup. Combine them with {@link Predicate#and}. */
public final class ServiceFilter {
  private ServiceFilter() {}

  /** Returns a filter for instances with the given tag. Case is ignored, as in Consul's DNS. */
  public static Predicate<ServiceEntry> tag(String tag) {
    return entry -> hasTag(entry, tag);
  }

  private static boolean hasTag(ServiceEntry entry, String tag) {
    for (String each : entry.instance().tags()) { // no stream: this runs for each instance
      if (Names.equal(tag, each)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a filter for instances whose health is no worse than the given status. */
  public static Predicate<ServiceEntry> atLeast(HealthStatus status) {
    return entry -> entry.instance().health().compareTo(status) <= 0;
  }

  /**
   * Returns a filter for instances in the given zone. An empty string selects those without a zone.
   */
  public static Predicate<ServiceEntry> zone(String zone) {
    return entry -> entry.instance().zone().orElse("").equals(zone);
  }

  /** Returns a filter for instances whose TXT attribute has the given value. */
  public static Predicate<ServiceEntry> attribute(String key, String value) {
    return entry -> entry.instance().attributes().text(key).filter(value::equals).isPresent();
  }
}
