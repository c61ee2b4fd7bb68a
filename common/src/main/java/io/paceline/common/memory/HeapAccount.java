package io.paceline.common.memory;

import java.util.function.DoubleSupplier;

/** Tracks how much of a {@link HeapBudget} one table, cache or server is using. Thread-safe. */
public final class HeapAccount {
  private final HeapBudget budget;
  private final HeapShare share;
  private final long bytesMax;

  private volatile long bytes; // written under the budget's lock
  private volatile DoubleSupplier utilization = () -> 0;

  HeapAccount(HeapBudget budget, HeapShare share, long bytesMax) {
    this.budget = budget;
    this.share = share;
    this.bytesMax = bytesMax;
  }

  public long bytes() {
    return bytes;
  }

  /** Returns the current limit, which can drop below {@link #bytes} when other shares borrow. */
  public long limit() {
    synchronized (budget) {
      return share.borrows() ? Math.min(bytesMax, bytes + budget.room(share)) : bytesMax;
    }
  }

  /** Sets the size, unless it would grow beyond the limit. Returns whether it was set. */
  public boolean tryResize(long newBytes) {
    synchronized (budget) {
      boolean fits = newBytes <= bytes || newBytes <= limit();
      if (fits) {
        resize(newBytes);
      }
      return fits;
    }
  }

  /** Sets the size unconditionally. The caller must check the limit or evict entries to meet it. */
  public void resize(long newBytes) {
    synchronized (budget) {
      long growth = newBytes - bytes;
      bytes = newBytes;
      budget.onResized(this, growth);
    }
  }

  /** Returns the given number of bytes as a fraction of the current limit. */
  public double partOfLimit(long someBytes) {
    return (double) someBytes / Math.max(1, limit());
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
