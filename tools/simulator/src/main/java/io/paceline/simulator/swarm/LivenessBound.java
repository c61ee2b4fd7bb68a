package io.paceline.simulator.swarm;

import io.paceline.gossip.swim.SwimConfig;
import io.paceline.gossip.swim.SwimMath;
import java.time.Duration;

/**
 * The deadline for convergence after the last repair. It is the sum of the worst cases of these
 * steps:
 *
 * <ol>
 *   <li>streams that hang when the network heals time out;
 *   <li>halves that declared each other dead reconnect: the seeds and the failed members are tried
 *       in turn, see {@link #RECONNECT};
 *   <li>a stopped member is probed within two rounds over all members; each probe interval is
 *       stretched by the local health multiplier, which drops by one per successful probe;
 *   <li>the suspicion reaches its maximum timeout;
 *   <li>log2 n rounds of push/pull with a random member repair missed broadcasts.
 * </ol>
 */
final class LivenessBound {
  /** How often a node that misses members tries to reach them. */
  static final Duration RECONNECT = Duration.ofSeconds(30);

  private LivenessBound() {}

  static Duration of(SwimConfig swim, int nodes) {
    SwimConfig.Probe probe = swim.probe();
    long interval = probe.interval().toNanos();
    long health = probe.healthMultiplierMax();
    long turns = interval * (2L * nodes + health * (health + 1) / 2);
    long suspicion =
        SwimMath.suspicionMinNanos(swim.suspicion().multiplier(), nodes, interval)
            * swim.suspicion().timeoutMaxMultiplier();
    long rounds = 64L - Long.numberOfLeadingZeros(nodes);
    long pushPulls =
        rounds * SwimMath.pushPullIntervalNanos(swim.pushPull().interval().toNanos(), nodes);
    long streams = 2 * swim.pushPull().streamTimeout().toNanos();
    return Duration.ofNanos(streams + turns + suspicion + pushPulls)
        .plus(RECONNECT.multipliedBy(2));
  }
}
