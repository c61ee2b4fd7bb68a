package io.paceline.gossip.serf;

import java.time.Duration;

/**
 * Settings of the Serf layer. The defaults are those of Serf's agent.
 *
 * @param leavePropagateDelay how long a node keeps acking probes while its leave propagates
 * @param reconnectInterval how often a reconnect to a failed member may be attempted
 * @param reconnectTimeout how long a failed member is kept
 * @param tombstoneTimeout how long a left member is kept
 */
public record SerfConfig(
    Duration leavePropagateDelay,
    Duration reconnectInterval,
    Duration reconnectTimeout,
    Duration tombstoneTimeout) {
  public static final SerfConfig DEFAULT =
      new SerfConfig(
          Duration.ofSeconds(1), Duration.ofSeconds(30), Duration.ofDays(1), Duration.ofDays(1));

  /** The settings that Consul agents use in a LAN pool. */
  public static final SerfConfig CONSUL =
      new SerfConfig(
          Duration.ofSeconds(3), Duration.ofSeconds(30), Duration.ofDays(3), Duration.ofDays(1));
}
