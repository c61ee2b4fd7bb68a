package io.paceline.common.ratelimit;

import java.time.Duration;

/** Tokens at a steady rate, up to a burst; full at first. Time is a parameter. Not thread-safe. */
public final class TokenBucket {
  private static final double SECOND_NANOS = 1e9;

  private final double perSecond;
  private final double burst;
  private double tokens;
  private long filledNanos;

  /** Creates a bucket that holds the tokens of one second. */
  public TokenBucket(int perSecond) {
    this(perSecond, perSecond);
  }

  /** Creates a bucket that holds {@code burst} tokens. */
  public TokenBucket(double perSecond, int burst) {
    this.perSecond = perSecond;
    this.burst = burst;
    this.tokens = burst;
  }

  /** Creates a bucket that allows one event in each period, such as a line in the log. */
  public static TokenBucket onePer(Duration period) {
    return new TokenBucket(SECOND_NANOS / period.toNanos(), 1);
  }

  /** Takes a token; false if there is none. */
  public boolean tryTake(long nowNanos) {
    refill(nowNanos);
    if (tokens < 1) {
      return false;
    }
    tokens -= 1;
    return true;
  }

  /** Takes a token in advance, and returns the nanoseconds to wait for it; 0 if there was one. */
  public long reserve(long nowNanos) {
    refill(nowNanos);
    tokens -= 1;
    return tokens >= 0 ? 0 : (long) Math.ceil(-tokens * SECOND_NANOS / perSecond);
  }

  /** Returns whether work may begin whose cost is known only afterwards; see {@link #charge}. */
  public boolean hasCredit(long nowNanos) {
    refill(nowNanos);
    return tokens > 0;
  }

  /** Takes tokens for work that is done. The debt is capped, so that it is repaid within 100 ms. */
  public void charge(long nowNanos, long cost) {
    refill(nowNanos);
    tokens = Math.max(tokens - cost, -perSecond / 10);
  }

  private void refill(long nowNanos) {
    long passedNanos = Math.max(0, nowNanos - filledNanos);
    tokens = Math.min(burst, tokens + passedNanos * perSecond / SECOND_NANOS);
    filledNanos = nowNanos;
  }
}
