package io.paceline.catalog.selection;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.ServiceInstance;
import io.paceline.catalog.Suspicion;
import io.paceline.hash.StableHash;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Computes which instances of a service are eligible for new work, and their shares. A pure
 * function of the instances, the policy and the context.
 *
 * <ol>
 *   <li><em>Health</em>: instances in worse health than the policy allows are excluded.
 *   <li><em>Drain</em>: draining instances are excluded unless all are draining. An instance whose
 *       drain has ended is always excluded.
 *   <li><em>Suspicion</em>: instances whose owner is suspected by two members are excluded, unless
 *       they are at least half of those remaining. In that case the fault is probably local, and
 *       the other instances would be overloaded.
 *   <li><em>Weight</em>: the passing or warning weight, times the progress of the warm-up.
 *       Instances with weight 0 are excluded unless all have weight 0.
 *   <li><em>Locality</em>: near instances get all work while enough of their weight is eligible.
 *       Below that threshold, work spills over proportionally.
 *   <li><em>Subset</em>: each caller uses its own subset of a large service.
 * </ol>
 */
public final class Selector {
  /** How long a selection by round trips is valid: the lifetime of an estimate. */
  private static final long ROUND_TRIPS_MILLIS = 1_000;

  private final SelectionPolicy policy;
  private final SelectionContext context;

  private Selector(SelectionPolicy policy, SelectionContext context) {
    this.policy = policy;
    this.context = context;
  }

  /**
   * Selects among the instances of one service.
   *
   * @param entries all instances, including unhealthy ones, which determine how much work spills
   *     over from a zone
   */
  public static Selection select(
      List<ServiceEntry> entries, SelectionPolicy policy, SelectionContext context) {
    return new Selector(policy, context).select(entries);
  }

  private Selection select(List<ServiceEntry> all) {
    List<ServiceEntry> fit = withoutZeroWeight(withoutSuspects(withoutDraining(healthy(all))));
    if (fit.isEmpty()) {
      return Selection.EMPTY;
    }
    Nearness nearness = Nearness.of(all, fit, policy, context);
    double nearShare = nearShare(all, fit, nearness);
    List<ServiceEntry> near = nearShare > 0 ? subset(tier(fit, nearness, true)) : List.of();
    List<ServiceEntry> far = nearShare < 1 ? subset(tier(fit, nearness, false)) : List.of();
    List<ServiceEntry> chosen = new ArrayList<>(near);
    chosen.addAll(far);
    double[] weights = new double[chosen.size()];
    spread(near, nearShare, weights, 0);
    spread(far, 1 - nearShare, weights, near.size());
    return new Selection(chosen, weights, near.size(), validUntil(all));
  }

  // Eligibility.

  private List<ServiceEntry> healthy(List<ServiceEntry> entries) {
    return entries.stream()
        .filter(e -> e.instance().health().compareTo(policy.worstHealth()) <= 0)
        .toList();
  }

  private List<ServiceEntry> withoutDraining(List<ServiceEntry> entries) {
    List<ServiceEntry> staying =
        entries.stream().filter(e -> e.instance().drainingUntil().isEmpty()).toList();
    if (!staying.isEmpty()) {
      return staying;
    }
    long now = context.nowEpochMillis();
    return entries.stream()
        .filter(e -> e.instance().drainingUntil().orElseThrow().toEpochMilli() > now)
        .toList();
  }

  private List<ServiceEntry> withoutSuspects(List<ServiceEntry> entries) {
    if (!policy.suspectsEjected()) {
      return entries;
    }
    List<ServiceEntry> trusted =
        entries.stream().filter(e -> e.suspicion() != Suspicion.CONFIRMED).toList();
    return 2 * trusted.size() > entries.size() ? trusted : entries;
  }

  private List<ServiceEntry> withoutZeroWeight(List<ServiceEntry> entries) {
    List<ServiceEntry> weighted =
        entries.stream().filter(e -> configuredWeight(e.instance()) > 0).toList();
    return weighted.isEmpty() ? entries : weighted;
  }

  private List<ServiceEntry> subset(List<ServiceEntry> entries) {
    int max = policy.subsetMax().orElse(Integer.MAX_VALUE);
    if (entries.size() <= max) {
      return entries;
    }
    long caller = StableHash.of(context.caller().orElse(""));
    List<ServiceEntry> chosen =
        entries.stream()
            .sorted(
                Comparator.comparingDouble(e -> -Rendezvous.score(caller, Rendezvous.hash(e), 1)))
            .limit(max)
            .toList();
    return entries.stream().filter(chosen::contains).toList(); // in the order of the view
  }

  // Shares.

  /** The part of all work that stays near. */
  private double nearShare(List<ServiceEntry> all, List<ServiceEntry> fit, Nearness nearness) {
    double fitNear = 0;
    boolean anyFar = false;
    for (ServiceEntry entry : fit) {
      boolean near = nearness.isNear(entry);
      anyFar |= !near;
      fitNear += near ? weight(entry.instance()) : 0;
    }
    if (fitNear == 0 || !anyFar) {
      return anyFar ? 0 : 1;
    }
    double allNear = 0;
    for (ServiceEntry entry : all) {
      allNear += nearness.isNear(entry) ? Math.max(1, entry.instance().weights().passing()) : 0;
    }
    double threshold = policy.spillBelowPercent() / 100.0;
    return threshold == 0 ? 1 : Math.min(1, fitNear / allNear / threshold);
  }

  private void spread(List<ServiceEntry> tier, double share, double[] weights, int from) {
    double total = tier.stream().mapToDouble(e -> weight(e.instance())).sum();
    for (int i = 0; i < tier.size(); i++) {
      weights[from + i] = share * weight(tier.get(i).instance()) / total;
    }
  }

  /** Instances with weight 0 are used only if there are no others, and then share equally. */
  private double weight(ServiceInstance instance) {
    int configured = Math.max(1, configuredWeight(instance));
    return configured * WarmUp.factor(instance, context.nowEpochMillis());
  }

  private static int configuredWeight(ServiceInstance instance) {
    return instance.health() == HealthStatus.PASSING
        ? instance.weights().passing()
        : instance.weights().warning();
  }

  private static List<ServiceEntry> tier(
      List<ServiceEntry> entries, Nearness nearness, boolean near) {
    return entries.stream().filter(e -> nearness.isNear(e) == near).toList();
  }

  private long validUntil(List<ServiceEntry> all) {
    long now = context.nowEpochMillis();
    boolean moves = policy.locality() == Locality.SHORTEST_ROUND_TRIP;
    long until = moves ? now + ROUND_TRIPS_MILLIS : Long.MAX_VALUE;
    for (ServiceEntry entry : all) {
      ServiceInstance instance = entry.instance();
      until = Math.min(until, WarmUp.nextChangeEpochMillis(instance, now));
      long drained = instance.drainingUntil().map(Instant::toEpochMilli).orElse(now);
      if (drained > now) {
        until = Math.min(until, drained);
      }
    }
    return until;
  }
}
