package io.paceline.dns.zone;

import static io.paceline.dns.records.SrvRecords.configuredWeight;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.eligibility.SelectionContext;
import io.paceline.catalog.balancer.eligibility.SelectionPolicy;
import io.paceline.catalog.balancer.eligibility.Selector;
import io.paceline.catalog.balancer.eligibility.Shares;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The instances that a response contains, and the weight of each in SRV records (RFC 2782).
 * Configured weights are used unchanged, as in Consul. If warm-up or zone preference reduces any
 * weight, all weights are scaled so that the greatest is 65,535, because a weight of 1 cannot be
 * halved, and HAProxy only looks at the high byte.
 *
 * <p>Weight 0 is RFC 2782's last resort: such instances are returned with the others, with that
 * weight, so that clients can decide. These instances are never listed first. Immutable.
 *
 * <p>Instances are ordered by hash, because a client that gets only a subset of a large service
 * gets adjacent entries, and those should not all be in one rack. An instance that is added or
 * removed moves the others by one place at most.
 *
 * @param entries the instances, with zero-weight ones last
 * @param weights the weight of each entry, from 0 to 65,535
 * @param validUntilEpochMillis when draining or warm-up will next change the selection
 */
record SelectedInstances(
    List<ServiceEntry> entries, List<Integer> weights, long validUntilEpochMillis) {
  private static final int WEIGHT_MAX = 65_535;

  /** The threshold for treating a ratio as 1, which allows for floating-point rounding. */
  private static final double EXACT = 1 - 1e-9;

  static SelectedInstances of(
      List<ServiceEntry> all, SelectionPolicy policy, SelectionContext context) {
    List<ServiceEntry> weightless = all.stream().filter(e -> configuredWeight(e) == 0).toList();
    List<ServiceEntry> weighted =
        weightless.isEmpty() ? all : all.stream().filter(e -> configuredWeight(e) > 0).toList();
    Shares first = Selector.select(weighted, policy, context);
    Shares last = Selector.select(weightless, policy, context);
    List<Integer> selectedWeights = weights(first);
    List<ServiceEntry> entries = new ArrayList<>();
    List<Integer> weights = new ArrayList<>();
    for (int i : order(first.entries())) {
      entries.add(first.entries().get(i));
      weights.add(selectedWeights.get(i));
    }
    for (int i : order(last.entries())) {
      entries.add(last.entries().get(i));
      weights.add(0);
    }
    long until = Math.min(first.validUntilEpochMillis(), last.validUntilEpochMillis());
    return new SelectedInstances(entries, weights, until);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns the indexes sorted by hash. Each sort key packs the hash and index into a long. */
  private static int[] order(List<ServiceEntry> entries) {
    return IntStream.range(0, entries.size())
        .mapToLong(i -> (long) hash(entries.get(i)) << Integer.SIZE | i)
        .sorted()
        .mapToInt(key -> (int) key)
        .toArray();
  }

  private static int hash(ServiceEntry entry) {
    int hash = 31 * entry.node().name().hashCode() + entry.instance().id().hashCode();
    hash = (hash ^ hash >>> 16) * 0x85ebca6b; // MurmurHash3's finalizer: names differ at their end
    hash = (hash ^ hash >>> 13) * 0xc2b2ae35;
    return hash ^ hash >>> 16;
  }

  private static List<Integer> weights(Shares selection) {
    double most = 0; // the share per unit of weight, for instances at their full weight
    double greatest = 0;
    double least = Double.MAX_VALUE;
    for (int i = 0; i < selection.size(); i++) {
      double perWeight = selection.share(i) / configuredWeight(selection.entries().get(i));
      most = Math.max(most, perWeight);
      least = Math.min(least, perWeight);
      greatest = Math.max(greatest, selection.share(i));
    }
    List<Integer> weights = new ArrayList<>(selection.size());
    for (int i = 0; i < selection.size(); i++) {
      boolean asConfigured = least > most * EXACT;
      weights.add(
          asConfigured
              ? configuredWeight(selection.entries().get(i))
              : Math.max(1, (int) Math.round(selection.share(i) / greatest * WEIGHT_MAX)));
    }
    return weights;
  }
}
