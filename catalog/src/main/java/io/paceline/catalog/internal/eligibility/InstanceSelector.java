package io.paceline.catalog.internal.eligibility;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.internal.eligibility.SelectionPolicy.Locality;
import io.paceline.common.internal.hash.StableHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Computes a service's eligible instances and their traffic shares. The result depends only on the
 * instances, the policy and the context.
 *
 * <ol>
 *   <li><em>Health</em>: instances in worse health than the policy allows are excluded.
 *   <li><em>Drain and suspicion</em>: such instances are a last resort; see {@link Availability}.
 *   <li><em>Weight</em>: each instance uses its passing or warning weight, scaled by its warm-up
 *       progress. Instances with weight 0 are excluded unless all have weight 0.
 *   <li><em>Locality</em>: near instances receive all traffic as long as enough of them, by weight,
 *       are eligible. Below that threshold, traffic spills over proportionally.
 *   <li><em>Subset</em>: each caller uses its own subset of a large service.
 * </ol>
 */
public final class InstanceSelector {
  /** How long an RTT-based selection stays valid. Matches the lifetime of an RTT estimate. */
  private static final long ROUND_TRIPS_MILLIS = 1_000;

  /** The number of warm-up steps. Kept small because the selection is recomputed at each step. */
  static final int WARM_UP_STEPS = 20;

  /** An instance counts as near if its RTT is within this margin of the lowest RTT. */
  private static final double ROUND_TRIP_TOLERANCE_SECONDS = 0.005;

  /**
   * Traffic spills over when the eligible fraction of the near instances' weight drops below this
   * value (Envoy: overprovisioning factor).
   */
  private static final double SPILL_BELOW = 0.7;

  private final SelectionPolicy policy;
  private final SelectionContext context;

  private InstanceSelector(SelectionPolicy policy, SelectionContext context) {
    this.policy = policy;
    this.context = context;
  }

  /**
   * Selects among the instances of one service.
   *
   * @param entries all instances. Unhealthy ones must be included, because they determine how much
   *     traffic spills over to other zones
   */
  public static TrafficShares select(
      List<ServiceEntry> entries, SelectionPolicy policy, SelectionContext context) {
    return select(entries, policy, context, _ -> false);
  }

  /**
   * Selects instances, taking the caller's ejections into account. Ejected instances are treated as
   * unhealthy unless all instances are ejected.
   */
  public static TrafficShares select(
      List<ServiceEntry> entries,
      SelectionPolicy policy,
      SelectionContext context,
      Predicate<ServiceEntry> isEjected) {
    return new InstanceSelector(policy, context).select(entries, isEjected);
  }

  private TrafficShares select(List<ServiceEntry> all, Predicate<ServiceEntry> isEjected) {
    List<ServiceEntry> healthy = healthy(all);
    List<ServiceEntry> fit = eligible(filter(healthy, isEjected.negate()));
    boolean areAllEjected = fit.isEmpty();
    if (areAllEjected) {
      fit = eligible(healthy);
    }
    if (fit.isEmpty()) {
      return TrafficShares.EMPTY;
    }
    // Ignore locality if all instances are ejected. Otherwise, calls could keep going to nearby
    // instances that are dead.
    Predicate<ServiceEntry> isNear = areAllEjected ? _ -> true : nearness(all, fit);
    double nearShare = nearShare(all, fit, isNear);
    List<ServiceEntry> near = nearShare > 0 ? subset(tier(fit, isNear, true)) : List.of();
    List<ServiceEntry> far = nearShare < 1 ? subset(tier(fit, isNear, false)) : List.of();
    List<ServiceEntry> chosen = new ArrayList<>(near);
    chosen.addAll(far);
    double[] weights = new double[chosen.size()];
    spread(near, nearShare, weights, 0);
    spread(far, 1 - nearShare, weights, near.size());
    return new TrafficShares(chosen, weights, near.size(), validUntil(all));
  }

  // Eligibility.

  private List<ServiceEntry> eligible(List<ServiceEntry> healthy) {
    return withoutZeroWeight(filter(healthy, Availability.bestAmong(healthy)));
  }

  private List<ServiceEntry> healthy(List<ServiceEntry> entries) {
    return filter(entries, e -> e.instance().health().compareTo(policy.worstHealth()) <= 0);
  }

  private List<ServiceEntry> withoutZeroWeight(List<ServiceEntry> entries) {
    List<ServiceEntry> weighted = filter(entries, e -> configuredWeight(e.instance()) > 0);
    return weighted.isEmpty() ? entries : weighted;
  }

  /** Filters the list, avoiding a copy in the common case where nothing is excluded. */
  private static List<ServiceEntry> filter(
      List<ServiceEntry> entries, Predicate<ServiceEntry> keep) {
    for (int i = 0; i < entries.size(); i++) {
      if (!keep.test(entries.get(i))) {
        return entries.stream().filter(keep).toList();
      }
    }
    return entries;
  }

  private List<ServiceEntry> subset(List<ServiceEntry> entries) {
    int max = policy.maxSubsetSize().orElse(Integer.MAX_VALUE);
    if (entries.size() <= max) {
      return entries;
    }
    long caller = StableHash.of(context.caller().orElse(""));
    double[] scores =
        entries.stream()
            .mapToDouble(e -> TrafficShares.score(caller, TrafficShares.hash(e), 1))
            .toArray();
    return IntStream.range(0, entries.size())
        .boxed()
        .sorted(Comparator.comparingDouble(i -> -scores[i]))
        .limit(max)
        .sorted() // restore the original order
        .map(entries::get)
        .toList();
  }

  // Locality.

  /**
   * Returns a predicate that matches the near instances. Without locality data, all instances count
   * as near.
   *
   * @param fit the eligible instances; the nearest one is the baseline for round trips
   */
  private Predicate<ServiceEntry> nearness(List<ServiceEntry> all, List<ServiceEntry> fit) {
    return switch (policy.locality()) {
      case ANYWHERE -> _ -> true;
      case SAME_ZONE ->
          context
              .zone()
              .map(ServiceFilter::zone)
              .filter(inZone -> all.stream().anyMatch(inZone))
              .orElse(_ -> true);
      case SHORTEST_ROUND_TRIP -> byRoundTrip(all, fit);
    };
  }

  /**
   * Returns a predicate that matches instances with a low RTT. Each node's RTT is read only once,
   * so that a concurrent update cannot classify an instance as both near and far.
   */
  private Predicate<ServiceEntry> byRoundTrip(List<ServiceEntry> all, List<ServiceEntry> fit) {
    Map<String, Double> seconds = new HashMap<>();
    all.forEach(e -> seconds.computeIfAbsent(e.node().name(), context.roundTrips()::seconds));
    double shortest =
        fit.stream()
            .mapToDouble(e -> seconds.getOrDefault(e.node().name(), Double.NaN))
            .filter(known -> !Double.isNaN(known))
            .min()
            .orElse(Double.NaN);
    if (Double.isNaN(shortest)) {
      return _ -> true;
    }
    double limit = shortest + ROUND_TRIP_TOLERANCE_SECONDS;
    return entry -> seconds.getOrDefault(entry.node().name(), Double.NaN) <= limit;
  }

  // Shares.

  /** Returns the fraction of traffic that goes to near instances. */
  private double nearShare(
      List<ServiceEntry> all, List<ServiceEntry> fit, Predicate<ServiceEntry> isNear) {
    double fitNear = 0;
    boolean anyFar = false;
    for (ServiceEntry entry : fit) {
      boolean near = isNear.test(entry);
      anyFar |= !near;
      fitNear += near ? weight(entry.instance()) : 0;
    }
    if (fitNear == 0 || !anyFar) {
      return anyFar ? 0 : 1;
    }
    double allNear = 0;
    for (ServiceEntry entry : all) {
      allNear += isNear.test(entry) ? Math.max(1, entry.instance().weights().passing()) : 0;
    }
    return Math.min(1, fitNear / allNear / SPILL_BELOW);
  }

  private void spread(List<ServiceEntry> tier, double share, double[] weights, int from) {
    double total = 0;
    for (int i = 0; i < tier.size(); i++) {
      weights[from + i] = weight(tier.get(i).instance());
      total += weights[from + i];
    }
    for (int i = from; i < from + tier.size(); i++) {
      weights[i] = share * weights[i] / total;
    }
  }

  /**
   * Returns an instance's effective weight. Instances with weight 0 are used only if there are no
   * others, and then share the traffic equally.
   */
  private double weight(ServiceInstance instance) {
    int configured = Math.max(1, configuredWeight(instance));
    return configured * (warmUpSteps(instance) / (double) WARM_UP_STEPS);
  }

  private static int configuredWeight(ServiceInstance instance) {
    return instance.health() == HealthStatus.PASSING
        ? instance.weights().passing()
        : instance.weights().warning();
  }

  private static List<ServiceEntry> tier(
      List<ServiceEntry> entries, Predicate<ServiceEntry> isNear, boolean near) {
    return filter(entries, e -> isNear.test(e) == near);
  }

  private long validUntil(List<ServiceEntry> all) {
    long now = context.nowEpochMillis();
    boolean moves = policy.locality() == Locality.SHORTEST_ROUND_TRIP;
    long until = moves ? now + ROUND_TRIPS_MILLIS : Long.MAX_VALUE;
    for (ServiceEntry entry : all) {
      until = Math.min(until, nextWarmUpStep(entry.instance()));
    }
    return until;
  }

  // Warm-up.

  /**
   * Returns the instance's current warm-up step, from 1 to {@link #WARM_UP_STEPS}. Traffic ramps up
   * gradually because a cold JVM responds slowly if it has to JIT-compile under full load.
   *
   * <p>The start time comes from the owner's wall clock and is compared with the local clock, so
   * clock skew shortens or lengthens the ramp. If the start time is a full warm-up period or more
   * in the future, a clock must be wrong, and the instance is treated as warm.
   */
  private int warmUpSteps(ServiceInstance instance) {
    if (instance.startedAt().isEmpty()) {
      return WARM_UP_STEPS;
    }
    long warmUp = warmUpMillis(instance);
    long elapsed = context.nowEpochMillis() - instance.startedAt().orElseThrow().toEpochMilli();
    if (warmUp == 0 || elapsed >= warmUp || elapsed <= -warmUp) {
      return WARM_UP_STEPS;
    }
    return Math.max(0, (int) (elapsed * WARM_UP_STEPS / warmUp)) + 1;
  }

  /**
   * Returns the time of the next step in epoch milliseconds, or {@link Long#MAX_VALUE} if the
   * instance is warm.
   */
  private long nextWarmUpStep(ServiceInstance instance) {
    int steps = warmUpSteps(instance);
    if (steps == WARM_UP_STEPS) {
      return Long.MAX_VALUE;
    }
    double stepMillis = warmUpMillis(instance) / (double) WARM_UP_STEPS;
    long next =
        instance.startedAt().orElseThrow().toEpochMilli() + (long) Math.ceil(steps * stepMillis);
    return Math.max(next, context.nowEpochMillis() + 1);
  }

  private static long warmUpMillis(ServiceInstance instance) {
    // Capped at a year to avoid overflow.
    long seconds = Math.min(instance.warmUp().toSeconds(), 31_536_000L);
    return seconds * 1_000 + instance.warmUp().toMillisPart();
  }
}
