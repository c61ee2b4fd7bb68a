package io.paceline.gossip.engine;

import io.paceline.catalog.Freshness;
import io.paceline.gossip.replication.CatalogCounter;
import io.paceline.gossip.serf.SerfDrop;
import io.paceline.gossip.swim.SwimCounter;
import java.util.List;
import java.util.Map;

/**
 * A snapshot of an engine's counters and queue lengths.
 *
 * @param swim the failure detector counters
 * @param dropped peer messages that the Serf layer dropped, by reason
 * @param catalog the catalog counters
 * @param rejected the worst freshness of the services whose changes are being rejected
 * @param queued queued broadcasts, by queue
 * @param healthScore the local health score (memberlist: awareness); 0 is healthy
 * @param userEvents the user events delivered to listeners
 * @param queriesReceived the queries passed to the application
 * @param queriesSent the queries that the application sent
 * @param pushPullsMerged the push/pulls that this node started and merged
 * @param pushPullsFailed the push/pulls that this node started and that failed
 * @param roundTrips the round trips of the direct pings that were acked
 */
public record EngineMetrics(
    Map<SwimCounter, Long> swim,
    Map<SerfDrop, Long> dropped,
    Map<CatalogCounter, Long> catalog,
    Freshness rejected,
    Map<String, Integer> queued,
    int healthScore,
    long userEvents,
    long queriesReceived,
    long queriesSent,
    long pushPullsMerged,
    long pushPullsFailed,
    RoundTrips roundTrips) {

  /**
   * A histogram of the round-trip times of direct pings.
   *
   * @param atMost for each of {@link #BOUNDS_NANOS}, the number of round trips that did not exceed
   *     that bound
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
