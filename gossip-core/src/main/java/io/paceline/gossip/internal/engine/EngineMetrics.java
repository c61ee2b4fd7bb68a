package io.paceline.gossip.internal.engine;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.internal.replication.CatalogCounter;
import io.paceline.gossip.internal.serf.SerfDrop;
import io.paceline.gossip.internal.swim.SwimCounter;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of an engine's counters and queue lengths.
 *
 * @param swim the failure detector counters
 * @param dropped the number of peer messages dropped by the Serf layer, by reason
 * @param catalog the catalog counters
 * @param rejected the worst freshness among services whose changes are being rejected
 * @param queued the number of broadcasts in each queue
 * @param healthScore the local health score (memberlist: awareness); 0 is healthy
 * @param userEvents the number of user events delivered to listeners
 * @param pushPullsMerged the number of successful push/pulls initiated by this node
 * @param pushPullsFailed the number of failed push/pulls initiated by this node
 * @param roundTrips the round-trip times for acked direct pings
 */
public record EngineMetrics(
    Map<SwimCounter, Long> swim,
    Map<SerfDrop, Long> dropped,
    Map<CatalogCounter, Long> catalog,
    Freshness rejected,
    Map<String, Integer> queued,
    int healthScore,
    long userEvents,
    long pushPullsMerged,
    long pushPullsFailed,
    RoundTrips roundTrips) {

  /**
   * A histogram of round-trip times for direct pings.
   *
   * @param atMost the cumulative count for each upper bound in {@link #BOUNDS_NANOS}
   * @param count the total number of round trips
   * @param sumNanos the sum of all round-trip times
   */
  public record RoundTrips(List<Long> atMost, long count, long sumNanos) {
    /**
     * The bucket bounds. They range from 0.25 ms, which is typical within a rack, to the WAN
     * profile's probe timeout.
     */
    public static final List<Long> BOUNDS_NANOS =
        List.of(
            250_000L,
            500_000L,
            1_000_000L,
            2_500_000L,
            5_000_000L,
            10_000_000L,
            25_000_000L,
            50_000_000L,
            100_000_000L,
            250_000_000L,
            500_000_000L,
            1_000_000_000L,
            3_000_000_000L);
  }
}
