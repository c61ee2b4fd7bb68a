package io.paceline.catalog.selection;

import io.paceline.catalog.ServiceEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Classifies instances as near or far. Without any locality data, all are near. */
@FunctionalInterface
interface Nearness {
  boolean isNear(ServiceEntry entry);

  /**
   * Classifies by the policy's locality.
   *
   * @param fit the eligible instances; the nearest one is the baseline for round trips
   */
  static Nearness of(
      List<ServiceEntry> all,
      List<ServiceEntry> fit,
      SelectionPolicy policy,
      SelectionContext context) {
    return switch (policy.locality()) {
      case ANYWHERE -> entry -> true;
      case SAME_ZONE -> context.zone().map(zone -> byZone(all, zone)).orElse(entry -> true);
      case SHORTEST_ROUND_TRIP -> byRoundTrip(all, fit, policy, context.roundTrips());
    };
  }

  private static Nearness byZone(List<ServiceEntry> all, String zone) {
    Nearness inZone = entry -> entry.instance().zone().equals(Optional.of(zone));
    return all.stream().anyMatch(inZone::isNear) ? inZone : entry -> true;
  }

  /** Each node is looked up once: estimates that change meanwhile must not split a tier. */
  private static Nearness byRoundTrip(
      List<ServiceEntry> all,
      List<ServiceEntry> fit,
      SelectionPolicy policy,
      RoundTrips roundTrips) {
    Map<String, Double> seconds = new HashMap<>();
    all.forEach(e -> seconds.computeIfAbsent(e.node().name(), roundTrips::seconds));
    double shortest =
        fit.stream()
            .mapToDouble(e -> seconds.getOrDefault(e.node().name(), Double.NaN))
            .filter(known -> !Double.isNaN(known))
            .min()
            .orElse(Double.NaN);
    if (Double.isNaN(shortest)) {
      return entry -> true;
    }
    double limit = shortest + policy.roundTripTolerance().toNanos() / 1e9;
    return entry -> seconds.getOrDefault(entry.node().name(), Double.NaN) <= limit;
  }
}
