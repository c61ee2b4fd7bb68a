package io.paceline.gossip.catalog;

import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the next digest. After three quarters of the interval, it is piggybacked on the first
 * packet to a capable member. A large idle cluster thus sends a fifth fewer packets, and its
 * members wake up less often. Without such a packet, the digest is sent separately after about one
 * interval. If the previous digest was piggybacked it waits half an interval longer, because a
 * probe is due in that time.
 */
final class DigestSchedule {
  /** How much sooner than usual the next digest follows one that found us behind. */
  private static final int HASTE = 8;

  private final DeadlineQueue timers;
  private final RandomGenerator random;
  private final long intervalNanos;
  private final DeadlineQueue.Action sendAlone;

  private long rideFromNanos;
  private @Nullable Timer alone;
  private boolean isHastened;

  /**
   * @param sendAlone sends a digest by itself and calls {@link #onSentAlone}
   */
  DigestSchedule(
      DeadlineQueue timers,
      RandomGenerator random,
      CatalogConfig config,
      DeadlineQueue.Action sendAlone) {
    this.timers = timers;
    this.random = random;
    this.intervalNanos = config.digestInterval().toNanos();
    this.sendAlone = sendAlone;
  }

  void start(long nowNanos) {
    leaveAt(nowNanos + random.nextLong(intervalNanos));
  }

  /** Whether a digest should be piggybacked on a packet that is sent now. */
  boolean mayRide(long nowNanos) {
    return nowNanos - rideFromNanos >= 0;
  }

  void onRide(long nowNanos) {
    onSent(nowNanos, intervalNanos / 2);
  }

  void onSentAlone(long nowNanos) {
    // jittered, so that the members' load is not synchronized
    onSent(nowNanos, random.nextLong(intervalNanos / 2));
  }

  private void onSent(long nowNanos, long patienceNanos) {
    isHastened = false;
    long earliestNanos = nowNanos + intervalNanos * 3 / 4;
    leaveAt(earliestNanos + patienceNanos);
    rideFromNanos = earliestNanos;
  }

  /**
   * Sends the next digest sooner. After a burst or a partition, a node that was behind in one log
   * is probably behind in others.
   */
  void hasten(long nowNanos) {
    if (!isHastened) {
      isHastened = true;
      leaveAt(nowNanos + intervalNanos / HASTE);
    }
  }

  /** Schedules a separate packet, without piggybacking before then. */
  private void leaveAt(long atNanos) {
    if (alone != null) {
      alone.cancel();
    }
    rideFromNanos = atNanos;
    alone = timers.at(atNanos, sendAlone);
  }
}
