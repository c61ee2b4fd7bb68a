package io.paceline.gossip.internal.replication;

import io.paceline.gossip.internal.swim.DeadlineQueue;
import io.paceline.gossip.internal.swim.DeadlineQueue.Timer;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the next digest. Once three quarters of the interval have elapsed, the digest is
 * piggybacked on the next packet to a catalog-capable member. In a large idle cluster, this cuts
 * the packet count by a fifth and wakes members less often. If no such packet is sent, the digest
 * goes out on its own after about one interval. After a piggybacked digest, the piggyback window
 * stays open for half an interval, because a probe is due within that time.
 */
final class DigestSchedule {
  /**
   * The digest interval. Increasing it would delay recovery when a member misses every broadcast of
   * a change.
   */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /** The factor by which the interval shrinks after a digest shows that this node is behind. */
  private static final int EXPEDITE_FACTOR = 8;

  /**
   * The interval multiplier used when there are no peers, since the timer is then needed only to
   * expire old state.
   */
  private static final int ALONE_FACTOR = 30;

  private final DeadlineQueue timers;
  private final RandomGenerator random;
  private final DeadlineQueue.Action sendStandalone;

  private long piggybackFromNanos;
  private @Nullable Timer standalone;
  private boolean isExpedited;

  /**
   * Creates a schedule.
   *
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

  /** Returns whether it is time to piggyback a digest on an outgoing packet. */
  boolean mayPiggyback(long nowNanos) {
    return nowNanos - piggybackFromNanos >= 0;
  }

  /**
   * Called when there are no catalog-capable peers. Lengthens the interval until the next {@link
   * #start}.
   */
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
   * Sends the next digest early. After a burst of changes or a partition, a node that was behind on
   * one log is probably behind on others.
   */
  void expedite(long nowNanos) {
    if (!isExpedited) {
      isExpedited = true;
      scheduleStandalone(nowNanos + INTERVAL.toNanos() / EXPEDITE_FACTOR);
    }
  }

  /** Schedules a standalone digest for the given time and suspends piggybacking until then. */
  private void scheduleStandalone(long atNanos) {
    if (standalone != null) {
      standalone.cancel();
    }
    piggybackFromNanos = atNanos;
    standalone = timers.at(atNanos, sendStandalone);
  }
}
