package io.paceline.gossip.internal.serf;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.internal.swim.SwimMember;
import io.paceline.gossip.internal.swim.SwimView;
import io.paceline.gossip.internal.swim.SwimView.PushPullOutcome;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Keeps trying to reconnect to failed members long after the SWIM layer has removed them. When a
 * partition heals, the two sides therefore merge in little more than one reconnect interval.
 *
 * <p>A failed member is first pinged by name, and a push/pull follows only if it acks. This guards
 * against the address having been reassigned to another cluster, in which case a single push/pull
 * would merge the two clusters.
 *
 * <p>Across the cluster, each failed member is pinged about once per interval, so the number of
 * pings that each member sends is the ratio of failed to alive members. Serf, by contrast, tries at
 * most one failed member per interval, so the two sides can take minutes to find each other if many
 * members have crashed.
 */
final class Reconnects {
  /**
   * The maximum number of reconnect attempts per round. A member that is partitioned from a large
   * cluster needs to reach only a few peers.
   */
  private static final int MAX_DIALS = 16;

  private final MemberDirectory directory;
  private final SwimView swim;
  private final RandomGenerator random;
  private final long intervalNanos;

  Reconnects(MemberDirectory directory, SwimView swim, RandomGenerator random, Duration interval) {
    this.directory = directory;
    this.swim = swim;
    this.random = random;
    this.intervalNanos = interval.toNanos();
  }

  void start(long nowNanos) {
    swim.timers().at(nowNanos + random.nextLong(intervalNanos), this::tick);
  }

  private void tick(long nowNanos) {
    swim.timers().at(nowNanos + intervalNanos, this::tick);
    int failed = directory.failed().size();
    if (failed == 0) {
      return;
    }
    double share = (double) failed / Math.max(1, directory.up());
    int dials = (int) Math.floor(share + random.nextDouble());
    if (dials <= MAX_DIALS) {
      pingAtRandom(nowNanos, dials);
      // Spend half the attempts on the most recent failures. Otherwise thousands of long-dead
      // members
      // could crowd out the other side of a partition.
    } else {
      pingLatest(nowNanos, MAX_DIALS / 2);
      pingAtRandom(nowNanos, MAX_DIALS / 2);
    }
  }

  private void pingAtRandom(long nowNanos, int count) {
    directory
        .random(random, count, Reconnects::isFailed)
        .forEach(entry -> ping(nowNanos, entry.swim()));
  }

  private void pingLatest(long nowNanos, int count) {
    directory.failed().descendingSet().stream()
        .limit(count)
        .forEach(entry -> ping(nowNanos, entry.swim()));
  }

  private static boolean isFailed(MemberEntry entry) {
    return entry.status() == MemberStatus.FAILED;
  }

  private void ping(long nowNanos, SwimMember failed) {
    swim.pingFormer(
        nowNanos,
        failed.name(),
        failed.address(),
        now -> swim.pushPull(now, failed.address(), true, PushPullOutcome.IGNORED));
  }
}
