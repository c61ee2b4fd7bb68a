package io.paceline.catalog.internal.balancer;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits a caller's retries to a service, so that they cannot amplify the load during an outage.
 * Modeled on Finagle's retry budget, with the same defaults. Each call earns 0.2 retries. The
 * balance may go negative by a fixed reserve, and it decays toward zero. In the long run, this
 * allows an extra 10 retries per second. Thread-safe.
 */
final class RetryBudget {
  private static final Logger log = LoggerFactory.getLogger(RetryBudget.class);

  private static final double RETRIES_PER_CALL = 0.2;
  private static final double RESERVE = 100;
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final String service;
  private final RepeatFilter warnings = new RepeatFilter();

  // Guarded by this.
  private double balance;
  private long updatedNanos;

  RetryBudget(String service, long nowNanos) {
    this.service = service;
    this.updatedNanos = nowNanos;
  }

  synchronized void deposit(long nowNanos) {
    decay(nowNanos);
    balance += RETRIES_PER_CALL;
  }

  synchronized boolean tryWithdraw(long nowNanos) {
    decay(nowNanos);
    if (balance + RESERVE >= 1) {
      balance--;
      return true;
    }
    if (warnings.isNew(nowNanos)) {
      log.warn(
          "the retry budget for service {} is used up; calls that cannot connect now fail"
              + " without a retry; find out why its instances do not accept connections",
          service);
    }
    return false;
  }

  private void decay(long nowNanos) {
    long elapsed = nowNanos - updatedNanos;
    if (elapsed > 0) {
      balance *= Math.exp(-elapsed / (double) WINDOW_NANOS);
      updatedNanos = nowNanos;
    }
  }
}
