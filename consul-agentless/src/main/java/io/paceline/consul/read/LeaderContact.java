package io.paceline.consul.read;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.client.ServerKind;
import io.paceline.consul.config.ReadConsistency;
import io.paceline.consul.settings.ConsulAddress;
import java.time.Duration;

/**
 * How far a server was behind the leader at one moment.
 *
 * @param lag the time since the server last heard from a leader (Consul: {@code
 *     X-Consul-LastContact})
 * @param index the index of the response, or 0 (Consul: {@code X-Consul-Index})
 */
record LeaderContact(
    ConsulAddress server, long atNanos, boolean leaderKnown, Duration lag, long index) {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /**
   * Caps the lag, because a server that never heard from a leader reports the time since year 1.
   */
  private static final long LAG_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

  /**
   * Reads the headers of a response. Only a stale read reports reliably that there is no leader.
   */
  static LeaderContact of(
      ConsulAddress server,
      long atNanos,
      ConsulResponse.Headers headers,
      ReadConsistency consistency) {
    return new LeaderContact(
        server,
        atNanos,
        consistency != ReadConsistency.STALE || headers.knownLeader().orElse(true),
        Duration.ofMillis(Math.min(headers.lastContactMillis().orElse(0), LAG_MILLIS_MAX)),
        headers.index().orElse(0));
  }

  /**
   * Returns the freshness of data that was last confirmed by this contact.
   *
   * @param silenceReason the reason to report if this contact is too old
   */
  Freshness freshness(long nowNanos, Duration maxStale, ServerKind kind, String silenceReason) {
    long currentAt = atNanos - lag.toNanos();
    if (leaderKnown && nowNanos - currentAt <= maxStale.toNanos()) {
      return Freshness.CURRENT;
    }
    // Round to seconds, or the small timing differences between probes would replace every view.
    long since = currentAt - Math.floorMod(currentAt, SECOND);
    return Cause.UNAVAILABLE.stale(since, leaderKnown ? silenceReason : kind.notCurrent());
  }

  /**
   * Returns whether the server has lost its data or restarted since an earlier response to the same
   * read.
   */
  boolean hasGoneBack(LeaderContact earlier) {
    return server.equals(earlier.server) && index < earlier.index;
  }

  boolean isWithin(Duration lagMax) {
    return leaderKnown && lag.compareTo(lagMax) <= 0;
  }
}
