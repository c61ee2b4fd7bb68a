package io.paceline.consul.read;

import io.paceline.consul.client.ConsulResponse;
import io.paceline.consul.config.ConsulAddress;
import io.paceline.consul.config.ReadConsistency;
import java.time.Duration;

/**
 * How far a server was behind the leader at one moment.
 *
 * @param lag the time since it had heard from a leader (Consul: {@code X-Consul-LastContact})
 */
record LeaderContact(ConsulAddress server, long atNanos, boolean leaderKnown, Duration lag) {
  /** A server that never heard from a leader reports the time since the year 1. */
  private static final long LAG_MILLIS_MAX = Duration.ofDays(3_650).toMillis();

  /** From a response. Only a stale read says reliably that there is no leader. */
  static LeaderContact of(
      ConsulAddress server,
      long atNanos,
      ConsulResponse.Headers headers,
      ReadConsistency consistency) {
    return new LeaderContact(
        server,
        atNanos,
        consistency != ReadConsistency.STALE || headers.knownLeader().orElse(true),
        Duration.ofMillis(Math.min(headers.lastContactMillis().orElse(0), LAG_MILLIS_MAX)));
  }

  /** When the server's data was last known to be current. */
  long currentAtNanos() {
    return atNanos - lag.toNanos();
  }

  boolean isWithin(Duration lagMax) {
    return leaderKnown && lag.compareTo(lagMax) <= 0;
  }
}
