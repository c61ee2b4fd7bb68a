package io.paceline.common.memory;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Bytes of memory that several senders share. A sender may hold as much as it leaves free: half of
 * all if it is alone. So many small senders can use nearly all, and one cannot shut the others out.
 * Thread-safe.
 *
 * @param <K> what identifies a sender
 */
public final class FairBudget<K> {
  private final HeapAccount account;

  private final Map<K, Long> bySender = new HashMap<>(); // guarded by this; its order never matters

  public FairBudget(HeapAccount account) {
    this.account = account;
    account.utilization(this::utilization);
  }

  /**
   * Returns how much more a sender may take. This form is for callers that track the totals
   * themselves.
   */
  public static long room(long held, long total, long bytesMax) {
    return Math.max(0, (bytesMax - total - held) / 2);
  }

  /** Returns how much more a sender may take. */
  public synchronized long room(K sender) {
    return room(bySender.getOrDefault(sender, 0L), total(), account.limit());
  }

  /**
   * Takes bytes, or releases them if the number is negative. Returns false, and takes nothing, if
   * there is no room.
   */
  public synchronized boolean take(K sender, long bytes) {
    if (bytes > room(sender) || !account.tryResize(total() + bytes)) {
      return false;
    }
    add(sender, bytes);
    return true;
  }

  /** Releases bytes that were taken. */
  public synchronized void release(K sender, long bytes) {
    account.resize(total() - bytes);
    add(sender, -bytes);
  }

  /** Returns what all senders hold. */
  public long total() {
    return account.bytes();
  }

  private synchronized double utilization() {
    return bySender.isEmpty()
        ? 0
        : account.partOfLimit(total() + Collections.max(bySender.values()));
  }

  private void add(K sender, long bytes) {

    bySender.merge(sender, bytes, Long::sum);
    bySender.remove(sender, 0L);
  }
}
