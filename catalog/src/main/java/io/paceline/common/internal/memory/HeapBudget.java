package io.paceline.common.internal.memory;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps track of a member's {@linkplain HeapAccount accounts}, to report how much of each
 * {@linkplain HeapShare share} is in use (decision 2). The accounts do not limit each other.
 * Thread-safe.
 */
public final class HeapBudget {
  /**
   * The non-empty accounts. Empty accounts are dropped, so that closed servers are not retained.
   */
  private final Set<HeapAccount> accounts =
      ConcurrentHashMap.newKeySet(); // iteration order is irrelevant

  /** Opens an account that may use the entire share. */
  public HeapAccount open(HeapShare share) {
    return open(share, share.bytes());
  }

  /**
   * Opens an account with a custom limit. This limit overrides the share's size, which may be too
   * small for a configured value or for the largest message.
   */
  public HeapAccount open(HeapShare share, long maxBytes) {
    return new HeapAccount(this, share, maxBytes);
  }

  /** Returns the part of the heap that is not charged to any share. */
  public long unchargedBytes() {
    return Runtime.getRuntime().maxMemory() - accounts.stream().mapToLong(HeapAccount::bytes).sum();
  }

  /**
   * Returns the usage of each share. Must be called on the gossip engine thread, which owns the
   * state that some accounts {@linkplain HeapAccount#utilization measure}.
   */
  public List<HeapUsage> usage() {
    return Arrays.stream(HeapShare.values()).map(this::usage).toList();
  }

  private HeapUsage usage(HeapShare share) {
    long bytes = 0;
    int percent = 0;
    for (HeapAccount account : accounts) {
      if (account.share() == share) {
        bytes += account.bytes();
        percent = Math.max(percent, account.utilizationPercent());
      }
    }
    return new HeapUsage(share, bytes, percent);
  }

  void onResized(HeapAccount account) {
    if (account.bytes() == 0) {
      accounts.remove(account);
    } else {
      accounts.add(account);
    }
  }
}
