package io.paceline.consul.read;

import io.paceline.catalog.Freshness;
import io.paceline.catalog.snapshot.Cause;
import io.paceline.consul.client.ServerKind;
import java.time.Duration;

/**
 * Keeps a catalog stale after a long Consul outage, until the owners of its instances have written
 * what changed meanwhile. An owner needs up to one probe interval to notice that the outage is
 * over, and gets another interval for its writes. The caller supplies the time.
 */
final class OutageGrace {
  private final ServerKind kind;
  private final long maxStaleNanos;
  private final long lengthNanos;

  private boolean hadLeader;
  private long leaderAtNanos;
  private long behindSinceNanos;
  private long caughtUpAtNanos;

  OutageGrace(ServerKind kind, Duration maxStale) {
    this.kind = kind;
    this.maxStaleNanos = maxStale.toNanos();
    this.lengthNanos = 2 * ServerMonitor.interval(maxStale).toNanos();
  }

  /** Records that a probe has found that Consul had a leader at the given time. */
  void onLeader(long atNanos) {
    if (!hadLeader) {
      caughtUpAtNanos = atNanos;
    } else if (atNanos - leaderAtNanos < 0) {
      return;
    } else if (isLongOutage(atNanos)) {
      behindSinceNanos = leaderAtNanos;
      caughtUpAtNanos = atNanos + lengthNanos;
    }
    hadLeader = true;
    leaderAtNanos = atNanos;
  }

  /**
   * Downgrades the freshness that a server reports from current to stale, while Consul may still
   * lack changes.
   */
  Freshness apply(Freshness reported, long nowNanos) {
    if (!hadLeader || !reported.isCurrent()) {
      return reported;
    }
    if (isLongOutage(nowNanos)) { // a query has succeeded since the last probe
      return Cause.UNAVAILABLE.stale(leaderAtNanos, kind.noResponse());
    }
    return nowNanos - caughtUpAtNanos < 0
        ? Cause.INCOMPLETE.stale(
            behindSinceNanos, kind.source() + " is catching up after an outage")
        : reported;
  }

  private boolean isLongOutage(long nowNanos) {
    return nowNanos - leaderAtNanos > maxStaleNanos;
  }
}
