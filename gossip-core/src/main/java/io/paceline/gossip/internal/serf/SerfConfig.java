package io.paceline.gossip.internal.serf;

import java.time.Duration;

/**
 * Settings for the Serf layer. The defaults match the Serf agent's.
 *
 * @param leavePropagateDelay how long a node keeps acking probes while its leave propagates
 * @param reconnectInterval how often to try reconnecting to failed members
 * @param reconnectTimeout how long to retain a failed member
 * @param tombstoneTimeout how long to retain a member that has left
 */
public record SerfConfig(
    Duration leavePropagateDelay,
    Duration reconnectInterval,
    Duration reconnectTimeout,
    Duration tombstoneTimeout) {
  public static final SerfConfig DEFAULT =
      new SerfConfig(
          Duration.ofSeconds(1), Duration.ofSeconds(30), Duration.ofDays(1), Duration.ofDays(1));
}
