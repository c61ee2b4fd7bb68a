package io.paceline.gossip.replication;

import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the next digest. After three quarters of the interval, the digest is piggybacked on the
 * first packet to a catalog-capable member. A large idle cluster thus sends a fifth fewer packets,
 * and its members wake up less often. Without such a packet, the digest is sent separately after
 * about one interval. If the previous digest was piggybacked, the next one waits half an interval
 * longer, because a probe is due in that time.
 */
final class DigestSchedule {
  /**
   * The digest interval. A longer one would delay the repair of a change that every broadcast has
   * missed.
   */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /** The factor by which the interval shrinks after a digest shows that this node is behind. */
  private static final int EXPEDITE_FACTOR = 8;

  /**
   * The factor by which the interval grows when there are no peers and the timer only expires old
   * state.
   */
  private static final int ALONE_FACTOR = 30;

  private final DeadlineQueue timers;
  private final RandomGenerator random;
  private final DeadlineQueue.Action sendStandalone;

  private long piggybackFromNanos;
  private @Nullable Timer standalone;
  private boolean isExpedited;

  /**
   * @param sendStandalone an action that sends a digest in its own packet and calls {@link
   *     #onSentStandalone}
   */
  DigestSchedule(
      DeadlineQueue timers, RandomGenerator random, DeadlineQueue.Action sendStandalone) {
    this.timers = timers;
    this.random = random;
    this.sendStandalone = sendStandalone;
  }

  void start(long nowNanos) {
    scheduleStandalone(nowNanos + random.nextLong(INTERVAL.toNanos()));
  }

  /** Returns whether a digest should be piggybacked on a packet that is sent now. */
  boolean mayPiggyback(long nowNanos) {
    return nowNanos - piggybackFromNanos >= 0;
  }

  /** Slows the timer down until the next {@link #start}, because no peer has a catalog. */
  void onNoPeer(long nowNanos) {
    onSent(nowNanos, ALONE_FACTOR * INTERVAL.toNanos());
  }

  void onPiggybacked(long nowNanos) {
    onSent(nowNanos, INTERVAL.toNanos() / 2);
  }

  void onSentStandalone(long nowNanos) {
    // Add jitter, so that members do not all send at the same time.
    onSent(nowNanos, random.nextLong(INTERVAL.toNanos() / 2));
  }

  private void onSent(long nowNanos, long maxDelayNanos) {
    isExpedited = false;
    long earliestNanos = nowNanos + INTERVAL.toNanos() * 3 / 4;
    scheduleStandalone(earliestNanos + maxDelayNanos);
    piggybackFromNanos = earliestNanos;
  }

  /**
   * Sends the next digest sooner. After a burst or a partition, a node that was behind in one log
   * is probably behind in others.
   */
  void expedite(long nowNanos) {
    if (!isExpedited) {
      isExpedited = true;
      scheduleStandalone(nowNanos + INTERVAL.toNanos() / EXPEDITE_FACTOR);
    }
  }

  /** Schedules a digest in its own packet. No digest is piggybacked before that time. */
  private void scheduleStandalone(long atNanos) {
    if (standalone != null) {
      standalone.cancel();
    }
    piggybackFromNanos = atNanos;
    standalone = timers.at(atNanos, sendStandalone);
  }
}
