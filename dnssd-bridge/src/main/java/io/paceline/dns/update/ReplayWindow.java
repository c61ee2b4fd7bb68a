package io.paceline.dns.update;

import io.paceline.catalog.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The results of the recent updates of one key, by signature. TSIG alone accepts a message for five
 * minutes (RFC 8945 section 5.2.3), so a replay or a late retransmission could undo a later update.
 * Not thread-safe.
 *
 * <p>An update is either remembered or too old: when results are evicted, the start of the window
 * moves past their time.
 */
final class ReplayWindow<T> {
  private final int resultsMax;
  private final NavigableMap<Long, Map<Bytes, T>> bySecond = new TreeMap<>();
  private long startEpochSeconds;
  private int size;

  /**
   * Creates a window that rejects updates signed before its start, because a previous process may
   * have applied them.
   */
  ReplayWindow(long startEpochSeconds, int resultsMax) {
    this.startEpochSeconds = startEpochSeconds;
    this.resultsMax = resultsMax;
  }

  /** Runs an update, or returns the result of its first run; null if it is too old. */
  @Nullable T once(long signedEpochSeconds, Bytes signature, Supplier<T> update) {
    if (signedEpochSeconds < startEpochSeconds) {
      return null;
    }
    Map<Bytes, T> results = bySecond.computeIfAbsent(signedEpochSeconds, absent -> new HashMap<>());
    T result = results.get(signature);
    if (result == null) {
      result = update.get();
      results.put(signature, result);
      size++;
    }
    if (size > resultsMax) {
      Map.Entry<Long, Map<Bytes, T>> oldest = bySecond.pollFirstEntry();
      size -= oldest.getValue().size();
      startEpochSeconds = oldest.getKey() + 1;
    }
    return result;
  }
}
