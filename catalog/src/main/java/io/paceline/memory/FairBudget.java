package io.paceline.memory;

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
  private final long bytesMax;

  private final Map<K, Long> bySender = new HashMap<>(); // guarded by this; never iterated
  private long total; // guarded by this

  public FairBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** The rule: how much more a sender may take. For callers that keep the sums themselves. */
  public static long room(long held, long total, long bytesMax) {
    return Math.max(0, (bytesMax - total - held) / 2);
  }

  /** How much more a sender may take. */
  public synchronized long room(K sender) {
    return room(bySender.getOrDefault(sender, 0L), total, bytesMax);
  }

  /** Takes bytes, or returns them if negative; false, and nothing taken, without room. */
  public synchronized boolean take(K sender, long bytes) {
    if (bytes > room(sender)) {
      return false;
    }
    add(sender, bytes);
    return true;
  }

  /** Returns bytes that were taken. */
  public synchronized void release(K sender, long bytes) {
    add(sender, -bytes);
  }

  /** What all senders hold. */
  public synchronized long total() {
    return total;
  }

  private void add(K sender, long bytes) {
    total += bytes;
    bySender.merge(sender, bytes, Long::sum);
    bySender.remove(sender, 0L);
  }
}
