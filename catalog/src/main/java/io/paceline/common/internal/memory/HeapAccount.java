package io.paceline.common.internal.memory;

import java.util.function.DoubleSupplier;

/** Tracks how much of a {@link HeapBudget} one table, cache or server is using. Thread-safe. */
public final class HeapAccount {
  private final HeapBudget budget;
  private final HeapShare share;
  private final long maxBytes;

  private volatile long bytes; // written under this account's lock
  private volatile DoubleSupplier utilization = () -> 0;

  HeapAccount(HeapBudget budget, HeapShare share, long maxBytes) {
    this.budget = budget;
    this.share = share;
    this.maxBytes = maxBytes;
  }

  public long bytes() {
    return bytes;
  }

  public long limit() {
    return maxBytes;
  }

  /** Sets the size, unless it would grow beyond the limit. Returns whether it was set. */
  public synchronized boolean tryResize(long newBytes) {
    boolean fits = newBytes <= bytes || newBytes <= maxBytes;
    if (fits) {
      resize(newBytes);
    }
    return fits;
  }

  /** Sets the size unconditionally. The caller must check the limit or evict entries to meet it. */
  public synchronized void resize(long newBytes) {
    bytes = newBytes;
    budget.onResized(this);
  }

  /** Returns the given number of bytes as a fraction of the limit. */
  public double partOfLimit(long someBytes) {
    return (double) someBytes / Math.max(1, maxBytes);
  }

  /**
   * Sets the gauge that reports how close the account's owner is to rejecting work, from 0 to 1.
   * Caches don't set a gauge, because they are expected to be full.
   */
  public void utilization(DoubleSupplier measure) {
    utilization = measure;
  }

  HeapShare share() {
    return share;
  }

  int utilizationPercent() {
    return (int) Math.min(100, Math.round(100 * utilization.getAsDouble()));
  }
}
