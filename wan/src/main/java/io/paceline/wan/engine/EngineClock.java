package io.paceline.wan.engine;

import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.wan.config.WanLimits;

/**
 * Holds an engine's timers and the timestamp of the input being processed. Instead of setting their
 * own timers, engine components call {@link #hasPassed}. As soon as any such call would return a
 * different result, the engine runs a <em>review</em>, in which every component rechecks its state.
 * An engine with no pending timeout therefore never wakes up.
 */
final class EngineClock {
  private final DeadlineQueue timers = new DeadlineQueue();
  private final Runnable review;

  private long nowNanos;
  private long reviewedNanos;
  private long nextReviewNanos;
  private DeadlineQueue.Timer nextReview;

  /** Creates a clock whose first review is due now. */
  EngineClock(long nowNanos, Runnable review) {
    this.nowNanos = nowNanos;
    this.review = review;
    this.reviewedNanos = nowNanos;
    this.nextReviewNanos = nowNanos;
    this.nextReview = timers.at(nowNanos, this::onReview);
  }

  void advanceTo(long nanos) {
    nowNanos = nanos;
  }

  long now() {
    return nowNanos;
  }

  long since(long thenNanos) {
    return nowNanos - thenNanos;
  }

  /** Returns whether the period has elapsed. If it has not, schedules a review for when it does. */
  boolean hasPassed(long startNanos, long periodNanos) {
    long leftNanos = periodNanos - since(startNanos);
    if (leftNanos > 0) {
      reviewAfter(leftNanos);
    }
    return leftNanos <= 0;
  }

  /** Schedules a review after a change that may have started a new timeout. */
  void reviewSoon() {
    reviewAfter(WanLimits.REVIEW_NANOS);
  }

  void reviewAfter(long delayNanos) {
    long atNanos = nowNanos + Math.max(delayNanos, WanLimits.REVIEW_NANOS - since(reviewedNanos));
    if (!nextReview.isPending() || atNanos - nextReviewNanos < 0) {
      nextReview.cancel();
      nextReviewNanos = atNanos;
      nextReview = timers.at(atNanos, this::onReview);
    }
  }

  private void onReview(long atNanos) {
    reviewedNanos = atNanos;
    review.run();
  }

  void schedule(long delayNanos, Runnable action) {
    timers.at(nowNanos + delayNanos, now -> action.run());
  }

  long nextDeadline() {
    return timers.next();
  }

  void runDueTimers() {
    timers.run(nowNanos);
  }
}
