package io.paceline.common.internal.memory;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * A memory budget shared by several senders. A sender may not hold more bytes than remain free, so
 * a single sender gets at most half the budget. Many small senders can use almost all of it, but no
 * sender can starve the others. Thread-safe.
 *
 * @param <K> the type of key that identifies a sender
 */
public final class FairBudget<K> {
  private final HeapAccount account;

  // Guarded by this; iteration order is irrelevant.
  private final Map<K, Long> bySender = new HashMap<>();

  public FairBudget(HeapAccount account) {
    this.account = account;
    account.utilization(this::utilization);
  }

  /** Returns how many more bytes a sender may reserve, for callers that track their own totals. */
  public static long room(long held, long total, long maxBytes) {
    return Math.max(0, (maxBytes - total - held) / 2);
  }

  /** Returns how many more bytes a sender may reserve. */
  public synchronized long room(K sender) {
    return room(bySender.getOrDefault(sender, 0L), total(), account.limit());
  }

  /**
   * Reserves bytes, or releases them if the number is negative. Returns false and reserves nothing
   * if the limit would be exceeded.
   */
  public synchronized boolean take(K sender, long bytes) {
    if (bytes > room(sender)) {
      return false;
    }
    add(sender, bytes);
    return true;
  }

  /** Releases previously reserved bytes. */
  public synchronized void release(K sender, long bytes) {
    add(sender, -bytes);
  }

  /** Returns the number of bytes reserved by all senders. */
  public long total() {
    return account.bytes();
  }

  private synchronized double utilization() {
    return bySender.isEmpty()
        ? 0
        : account.partOfLimit(total() + Collections.max(bySender.values()));
  }

  private void add(K sender, long bytes) {
    account.resize(total() + bytes);
    bySender.merge(sender, bytes, Long::sum);
    bySender.remove(sender, 0L);
  }
}
