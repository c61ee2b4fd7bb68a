package io.paceline.gossip.serf;

import io.paceline.gossip.cluster.MemberStatus;
import io.paceline.gossip.swim.SwimMember;
import io.paceline.gossip.swim.SwimView;
import io.paceline.gossip.swim.SwimView.PushPullOutcome;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Reconnects to failed members, long after the SWIM layer has removed them. The halves of a
 * partition thus merge in little more than one interval after it heals.
 *
 * <p>A failed member is first pinged by its name, and a push/pull follows only if it acks. Its
 * address may belong to a member of another cluster by now, and a single push/pull would merge the
 * two clusters.
 *
 * <p>All members together ping each failed member about once per interval. Each member's share is
 * the ratio of failed to alive members. Serf tries at most one failed member per interval, so two
 * halves that know many crashed members may miss each other for minutes.
 */
final class Reconnects {
  /**
   * The limit on dials per round. A member that is partitioned from a large cluster needs to reach
   * only a few peers.
   */
  private static final int DIALS_MAX = 16;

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
    if (dials <= DIALS_MAX) {
      pingAtRandom(nowNanos, dials);
    } else { // thousands of former members must not hide the other half of a partition
      pingLatest(nowNanos, DIALS_MAX / 2);
      pingAtRandom(nowNanos, DIALS_MAX / 2);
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
        (result, now) -> {
          if (result.acked()) {
            swim.pushPull(now, failed.address(), true, PushPullOutcome.IGNORED);
          }
        });
  }
}
