package io.paceline.faults.check;

import static java.util.Objects.requireNonNull;

import io.paceline.faults.history.Fact.Outage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Derives the additional outages that result from overlapping faults. A member is outnumbered while
 * it has lost most of its peers.
 */
final class ImpliedOutages {
  /**
   * The kinds of outage in which a peer is completely unresponsive and does not even refuse
   * connections.
   */
  private static final Set<Outage.Kind> SILENT =
      Set.of(Outage.Kind.PAUSED, Outage.Kind.PARTITIONED, Outage.Kind.LOSSY);

  private record Interval(long fromMillis, long untilMillis) {}

  private ImpliedOutages() {}

  /**
   * Returns both the recorded and the implied outages.
   *
   * @param datacenters maps each member to its datacenter
   */
  static List<Outage> addTo(List<Outage> recorded, Map<String, String> datacenters) {
    List<Outage> all = new ArrayList<>(recorded);
    for (List<String> pool :
        GroundTruth.index(
                datacenters.keySet().stream(), host -> requireNonNull(datacenters.get(host)))
            .values()) {
      for (String member : pool) {
        all.addAll(outnumbered(member, pool, recorded));
      }
    }
    return all;
  }

  /**
   * Returns the periods in which a member cannot reach a majority. The period has zero length if
   * every lost peer refuses connections, because the member then knows that they crashed and must
   * not keep reporting its catalog as stale.
   */
  private static List<Outage> outnumbered(String member, List<String> pool, List<Outage> all) {
    List<String> peers = pool.stream().filter(peer -> !peer.equals(member)).toList();
    List<Outage> ofPeers =
        all.stream()
            .filter(one -> peers.contains(one.host()) && one.kind() != Outage.Kind.OVERFULL)
            .toList();
    List<Outage> silent = ofPeers.stream().filter(one -> SILENT.contains(one.kind())).toList();
    // Require at least two lost peers, because losing a single peer is always treated as a crash.
    int lostMin = Math.max(2, (peers.size() + 1) / 2);
    LongPredicate mostAreLost =
        millis ->
            ofPeers.stream().filter(one -> lasts(one, millis)).map(Outage::host).distinct().count()
                >= lostMin;
    LongPredicate oneIsSilent = millis -> silent.stream().anyMatch(one -> lasts(one, millis));
    List<Outage> outages = new ArrayList<>();
    for (Interval lost : intervals(ofPeers, mostAreLost)) {
      outages.add(new Outage(lost.fromMillis, lost.fromMillis, member, Outage.Kind.OUTNUMBERED));
    }
    for (Interval lost : intervals(ofPeers, mostAreLost.and(oneIsSilent))) {
      outages.add(new Outage(lost.fromMillis, lost.untilMillis, member, Outage.Kind.OUTNUMBERED));
    }
    return outages;
  }

  /**
   * Returns whether the outage is in effect at the given time. From the peers' point of view, an
   * outage lasts until they see the member alive again.
   */
  private static boolean lasts(Outage outage, long millis) {
    return !GroundTruth.isShortPause(outage)
        && outage.atMillis() <= millis
        && millis < outage.untilMillis() + Bounds.REJOIN_MILLIS;
  }

  /**
   * Returns the periods in which a condition holds. The condition must depend only on the given
   * outages.
   */
  private static List<Interval> intervals(List<Outage> outages, LongPredicate condition) {
    Set<Long> moments = new TreeSet<>();
    for (Outage outage : outages) {
      moments.add(outage.atMillis());
      moments.add(outage.untilMillis() + Bounds.REJOIN_MILLIS);
    }
    List<Interval> intervals = new ArrayList<>();
    Long fromMillis = null;
    for (long moment : moments) {
      boolean holds = condition.test(moment);
      if (holds && fromMillis == null) {
        fromMillis = moment;
      } else if (!holds && fromMillis != null) {
        // Subtract the rejoin time, because the bounds that apply after an outage already include
        // it.
        long untilMillis = Math.max(fromMillis, moment - Bounds.REJOIN_MILLIS);
        intervals.add(new Interval(fromMillis, untilMillis));
        fromMillis = null;
      }
    }
    return intervals;
  }
}
