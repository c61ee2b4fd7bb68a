package io.paceline.common.memory;

import java.util.function.DoubleSupplier;

/** The memory that one table, cache or server holds of a {@link HeapBudget}. Thread-safe. */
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

  /** Returns the present limit. It falls when other shares borrow, even below {@link #bytes}. */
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

  /** Sets the size, for a holder that has checked the limit or evicts until it is within it. */
  public void resize(long newBytes) {
    synchronized (budget) {
      long growth = newBytes - bytes;
      bytes = newBytes;
      budget.onResized(this, growth);
    }
  }

  /** Returns these bytes as a fraction of the current limit. */
  public double partOfLimit(long someBytes) {
    return (double) someBytes / Math.max(1, limit());
  }

  /**
   * Sets the measure of how near the holder is to rejecting something, from 0 to 1. A cache has
   * none, because it is meant to be full.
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
