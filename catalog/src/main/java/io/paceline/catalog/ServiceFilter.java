package io.paceline.catalog;

import io.paceline.common.internal.validation.Names;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Filters for a lookup. Combine them with {@link Predicate#and}. Filters that were built from equal
 * arguments are equal, so a chooser can reuse their results.
 */
public final class ServiceFilter {
  private ServiceFilter() {}

  /** Returns a filter for instances with the given tag. Case is ignored, as in Consul's DNS. */
  public static Predicate<ServiceEntry> tag(String tag) {
    return new Filter(List.of("tag", tag), entry -> hasTag(entry, tag));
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
    return new Filter(
        List.of("passing"), entry -> entry.instance().health() == HealthStatus.PASSING);
  }

  /**
   * Returns a filter for instances in the given zone. An empty string matches instances with no
   * zone.
   */
  public static Predicate<ServiceEntry> zone(String zone) {
    return new Filter(
        List.of("zone", zone), entry -> entry.instance().zone().orElse("").equals(zone));
  }

  /** Returns a filter for instances whose metadata has this key and value. Case matters. */
  public static Predicate<ServiceEntry> meta(String key, String value) {
    return new Filter(
        List.of("meta", key, value), entry -> value.equals(entry.instance().meta().get(key)));
  }

  /** A predicate with value equality based on {@code definition}. */
  private record Filter(List<?> definition, Predicate<ServiceEntry> rule)
      implements Predicate<ServiceEntry> {
    @Override
    public boolean test(ServiceEntry entry) {
      return rule.test(entry);
    }

    @Override
    public Predicate<ServiceEntry> and(Predicate<? super ServiceEntry> other) {
      return new Filter(List.of("and", this, other), rule.and(other));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Filter that && definition.equals(that.definition);
    }

    @Override
    public int hashCode() {
      return definition.hashCode();
    }
  }
}
