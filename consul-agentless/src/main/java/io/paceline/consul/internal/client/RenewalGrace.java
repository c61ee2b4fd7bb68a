package io.paceline.consul.internal.client;

import java.time.Duration;

/**
 * The time that other processes get to open new sessions after this process has had an outage,
 * which they have probably shared (rule A6). The caller supplies the time. This class is confined
 * to the driver thread.
 */
public final class RenewalGrace {
  /**
   * The time without a successful probe that counts as an outage. It exceeds the probe interval,
   * and no shorter outage can end a session with the smallest default TTL, 10 s.
   */
  private static final long OUTAGE_NANOS = Duration.ofSeconds(15).toNanos();

  /** An owner retries within 10 s, and needs a few more to claim its node and open a session. */
  private static final long LENGTH_NANOS = Duration.ofSeconds(20).toNanos();

  private long probedAt;
  private long endsAt;

  RenewalGrace(long nowNanos) {
    this.probedAt = nowNanos;
    this.endsAt = nowNanos;
  }

  /** Records that a probe has found a server with a leader. */
  void onLeader(long nowNanos) {
    endsAt = nowNanos + remainingNanos(nowNanos);
    probedAt = nowNanos;
  }

  /** Starts the grace period, because renewals can fail while probes succeed. */
  public void onFailedRenewal(long nowNanos) {
    endsAt = nowNanos + LENGTH_NANOS;
  }

  /** Returns how much longer the grace period lasts at least, or 0 if it is over. */
  public long remainingNanos(long nowNanos) {
    return nowNanos - probedAt > OUTAGE_NANOS ? LENGTH_NANOS : Math.max(0, endsAt - nowNanos);
  }
}
