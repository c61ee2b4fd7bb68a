package io.paceline.catalog.internal.balancer;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.balancer.Routing;
import io.paceline.catalog.internal.eligibility.TrafficShares;
import io.paceline.common.internal.hash.StableHash;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The candidate instances for a call. Thread-safe.
 *
 * @param chosen the selection's instances, in the same order
 * @param turn the round-robin counter. Each filter has its own, because sharing one would cause
 *     instances to be skipped
 */
record Candidates(Selection selection, List<ChosenEntry> chosen, AtomicLong turn)
    implements InstanceLoads {
  @Override
  public double cost(int index, long nowNanos) {
    return chosen.get(index).load().cost(nowNanos);
  }

  /** Picks an instance that matches the optional predicate, or returns null if none does. */
  @Nullable ChosenEntry pick(
      Picker picker,
      Routing routing,
      @Nullable Predicate<? super ServiceEntry> isUsable,
      long nowNanos) {
    if (chosen.isEmpty()) {
      return null;
    }
    TrafficShares shares = selection.shares();
    InstanceLoads loads =
        isUsable == null
            ? this
            : (i, nanos) ->
                isUsable.test(chosen.get(i).entry()) ? cost(i, nanos) : Double.POSITIVE_INFINITY;
    ChosenEntry first =
        chosen.get(
            routing.hasKey()
                ? shares.rendezvous(StableHash.of(routing.key()))
                : picker.choose(shares, turn, loads, nowNanos));
    return isUsable == null || isUsable.test(first.entry())
        ? first
        : only(isUsable).pick(picker, routing, null, nowNanos);
  }

  private Candidates only(Predicate<? super ServiceEntry> filter) {
    int[] kept =
        IntStream.range(0, chosen.size()).filter(i -> filter.test(chosen.get(i).entry())).toArray();
    return new Candidates(
        new Selection(selection.shares().only(kept), Long.MAX_VALUE, selection.freshness()),
        IntStream.of(kept).mapToObj(chosen::get).toList(),
        turn);
  }

  /**
   * Resumes the round robin at the same instance after the indexes have changed. Otherwise, the
   * instances that follow a repeatedly ejected one would be skipped.
   */
  void continueFrom(Candidates last) {
    List<ChosenEntry> before = last.chosen;
    IdentityHashMap<InstanceLoad, Integer> indexes = new IdentityHashMap<>(chosen.size());
    chosen.forEach(it -> indexes.put(it.load(), indexes.size()));
    long next = last.turn.get();
    for (int step = 0; step < before.size(); step++) {
      Integer index = indexes.get(before.get((int) ((next + step) % before.size())).load());
      if (index != null) {
        turn.set(next + Math.floorMod(index - next, chosen.size()));
        return;
      }
    }
  }
}
