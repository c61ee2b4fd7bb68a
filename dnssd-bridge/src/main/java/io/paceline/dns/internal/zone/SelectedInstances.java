package io.paceline.dns.internal.zone;

import static io.paceline.dns.internal.records.SrvRecords.configuredWeight;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.internal.eligibility.Availability;
import io.paceline.catalog.internal.eligibility.InstanceSelector;
import io.paceline.catalog.internal.eligibility.SelectionContext;
import io.paceline.catalog.internal.eligibility.SelectionPolicy;
import io.paceline.catalog.internal.eligibility.TrafficShares;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The instances selected for a response, with their SRV weights (RFC 2782). Configured weights are
 * normally used unchanged, as in Consul. If warm-up or zone preference reduces any weight, all
 * weights are scaled so that the largest is 65,535. Scaling is needed because a weight of 1 cannot
 * be reduced, and because HAProxy only looks at the high byte.
 *
 * <p>In RFC 2782, weight 0 marks a last resort. Such instances keep that weight and are included so
 * that clients can decide whether to use them, but they are never listed first. Immutable.
 *
 * <p>Instances are ordered by hash. For a large service, each client gets a contiguous range of
 * entries, and hashing keeps them from all being in the same rack. Adding or removing an instance
 * shifts the others by at most one position.
 *
 * @param entries the instances, with zero-weight ones last
 * @param weights the weight of each entry, from 0 to 65,535
 * @param validUntilEpochMillis when warm-up will next change the selection
 */
record SelectedInstances(
    List<ServiceEntry> entries, List<Integer> weights, long validUntilEpochMillis) {
  private static final int MAX_WEIGHT = 65_535;

  /** Ratios above this threshold are treated as 1, to allow for floating-point rounding. */
  private static final double EXACT = 1 - 1e-9;

  /** The selection before it is ordered and weighted, which is all that a diagnosis needs. */
  record Unordered(TrafficShares weighted, TrafficShares weightless) {
    static Unordered of(List<ServiceEntry> all, SelectionPolicy policy, SelectionContext context) {
      List<ServiceEntry> weightless = all.stream().filter(e -> configuredWeight(e) == 0).toList();
      List<ServiceEntry> weighted =
          weightless.isEmpty() ? all : all.stream().filter(e -> configuredWeight(e) > 0).toList();
      return new Unordered(
          InstanceSelector.select(weighted, policy, context),
          InstanceSelector.select(weightless, policy, context));
    }

    /**
     * Each group was ranked separately. This ranks them together too, so that a suspect or draining
     * instance is skipped if the other group has a better one. One entry stands for each group,
     * because a group's entries share their rank.
     */
    Predicate<ServiceEntry> isKept() {
      return Availability.bestAmong(
          Stream.of(weighted, weightless)
              .flatMap(group -> group.entries().stream().limit(1))
              .toList());
    }

    List<ServiceEntry> entries() {
      Predicate<ServiceEntry> isKept = isKept();
      List<ServiceEntry> entries = new ArrayList<>();
      for (TrafficShares group : List.of(weighted, weightless)) {
        if (group.size() > 0 && isKept.test(group.entries().getFirst())) {
          entries.addAll(group.entries());
        }
      }
      return entries;
    }

    long validUntilEpochMillis() {
      return Math.min(weighted.validUntilEpochMillis(), weightless.validUntilEpochMillis());
    }
  }

  static SelectedInstances of(
      List<ServiceEntry> all, SelectionPolicy policy, SelectionContext context) {
    Unordered selection = Unordered.of(all, policy, context);
    TrafficShares weightedShares = selection.weighted();
    TrafficShares weightlessShares = selection.weightless();
    Predicate<ServiceEntry> isKept = selection.isKept();
    List<Integer> selectedWeights = weights(weightedShares);
    List<ServiceEntry> entries = new ArrayList<>();
    List<Integer> weights = new ArrayList<>();
    for (int i : order(weightedShares.entries(), isKept)) {
      entries.add(weightedShares.entries().get(i));
      weights.add(selectedWeights.get(i));
    }
    for (int i : order(weightlessShares.entries(), isKept)) {
      entries.add(weightlessShares.entries().get(i));
      weights.add(0);
    }
    return new SelectedInstances(entries, weights, selection.validUntilEpochMillis());
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /**
   * Returns the indexes of the kept entries, sorted by hash. Each sort key packs the hash and index
   * into a long.
   */
  private static int[] order(List<ServiceEntry> entries, Predicate<ServiceEntry> isKept) {
    return IntStream.range(0, entries.size())
        .filter(i -> isKept.test(entries.get(i)))
        .mapToLong(i -> (long) hash(entries.get(i)) << Integer.SIZE | i)
        .sorted()
        .mapToInt(key -> (int) key)
        .toArray();
  }

  private static int hash(ServiceEntry entry) {
    int hash = 31 * entry.node().name().hashCode() + entry.instance().id().hashCode();
    // Mix with the MurmurHash3 finalizer, because names often differ only in their last characters.
    hash = (hash ^ hash >>> 16) * 0x85ebca6b;
    hash = (hash ^ hash >>> 13) * 0xc2b2ae35;
    return hash ^ hash >>> 16;
  }

  private static List<Integer> weights(TrafficShares selection) {
    // The highest traffic share per unit of weight, reached by instances whose weight is not
    // reduced.
    double maxPerWeight = 0;
    double maxShare = 0;
    double minPerWeight = Double.MAX_VALUE;
    for (int i = 0; i < selection.size(); i++) {
      double perWeight = selection.share(i) / configuredWeight(selection.entries().get(i));
      maxPerWeight = Math.max(maxPerWeight, perWeight);
      minPerWeight = Math.min(minPerWeight, perWeight);
      maxShare = Math.max(maxShare, selection.share(i));
    }
    List<Integer> weights = new ArrayList<>(selection.size());
    for (int i = 0; i < selection.size(); i++) {
      boolean asConfigured = minPerWeight > maxPerWeight * EXACT;
      weights.add(
          asConfigured
              ? configuredWeight(selection.entries().get(i))
              : Math.max(1, (int) Math.round(selection.share(i) / maxShare * MAX_WEIGHT)));
    }
    return weights;
  }
}
