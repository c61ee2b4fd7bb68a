package io.paceline.common.memory;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Divides a member's heap into {@linkplain HeapShare shares} (ADR 91). Each share has a guaranteed
 * reserve and borrows any additional memory from a common pool, so the total granted never exceeds
 * {@value #TOTAL_PERCENT} % of the heap. Thread-safe.
 *
 * <p>The catalog may borrow the whole pool. Any other share may borrow only half of what is
 * available, so that a cache or a connection flood cannot block catalog updates.
 */
public final class HeapBudget {
  /**
   * The percentage of the heap available to all shares combined. The rest is left for the program
   * itself, fixed-size buffers and garbage.
   */
  static final int TOTAL_PERCENT = 78;

  private final long heapBytes;

  // guarded by this
  private final long[] usedBytes = new long[HeapShare.values().length];
  private long unlentBytes;

  /**
   * The non-empty accounts. Empty accounts are dropped, so that closed servers are not retained.
   * Guarded by this.
   */
  private final Set<HeapAccount> accounts = new HashSet<>(); // iteration order is irrelevant

  /** Creates a budget based on the JVM's maximum heap size. */
  public HeapBudget() {
    this(Runtime.getRuntime().maxMemory());
  }

  public HeapBudget(long heapBytes) {
    this.heapBytes = heapBytes;
    this.unlentBytes = heapBytes / 100 * TOTAL_PERCENT;
    for (HeapShare share : HeapShare.values()) {
      unlentBytes -= share.reservedBytes(heapBytes);
    }
  }

  /** Opens an account that may use the entire share. */
  public HeapAccount open(HeapShare share) {
    return open(share, share.bytes(heapBytes));
  }

  /**
   * Opens an account with a custom limit. For a share that does not borrow, this limit overrides
   * the share's size, which may be too small for a configured value or for the largest message.
   */
  public HeapAccount open(HeapShare share, long bytesMax) {
    return new HeapAccount(this, share, bytesMax);
  }

  /** Returns the part of the heap that is not charged to any share. */
  public synchronized long unchargedBytes() {
    return heapBytes - Arrays.stream(usedBytes).sum();
  }

  /**
   * Returns the usage of each share. Must be called on the gossip engine thread, which owns the
   * state that some accounts {@linkplain HeapAccount#utilization measure}.
   */
  public List<HeapUsage> usage() {
    List<HeapAccount> open = accounts();
    return Arrays.stream(HeapShare.values()).map(share -> usage(share, open)).toList();
  }

  private static HeapUsage usage(HeapShare share, List<HeapAccount> open) {
    long bytes = 0;
    int percent = 0;
    for (HeapAccount account : open) {
      if (account.share() == share) {
        bytes += account.bytes();
        percent = Math.max(percent, account.utilizationPercent());
      }
    }
    return new HeapUsage(share, bytes, percent);
  }

  /**
   * Returns how much a share may grow. The result is negative if the share should give memory back.
   */
  synchronized long room(HeapShare share) {
    long available = Math.max(0, unlentBytes + borrowedBytes(share));
    long loan = share == HeapShare.REPLICAS ? available : available / 2;
    long limit = Math.min(share.bytes(heapBytes), share.reservedBytes(heapBytes) + loan);
    return limit - usedBytes[share.ordinal()];
  }

  synchronized void onResized(HeapAccount account, long growth) {
    if (account.bytes() == 0) {
      accounts.remove(account);
    } else {
      accounts.add(account);
    }
    HeapShare share = account.share();
    unlentBytes += borrowedBytes(share);
    usedBytes[share.ordinal()] += growth;
    unlentBytes -= borrowedBytes(share);
  }

  /**
   * Returns a copy of the accounts to use outside our lock. An account owner's lock must not be
   * acquired while holding ours.
   */
  private synchronized List<HeapAccount> accounts() {
    return List.copyOf(accounts);
  }

  private long borrowedBytes(HeapShare share) {
    return share.borrows()
        ? Math.max(0, usedBytes[share.ordinal()] - share.reservedBytes(heapBytes))
        : 0;
  }
}
