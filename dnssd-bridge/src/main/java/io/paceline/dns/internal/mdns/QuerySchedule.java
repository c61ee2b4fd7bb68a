package io.paceline.dns.internal.mdns;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Schedules retries of unanswered questions: after one second, then at doubling intervals of up to
 * an hour (RFC 6762 section 5.2). Times are in milliseconds. Not thread-safe.
 */
final class QuerySchedule<Q> {
  private static final long MIN_INTERVAL_MILLIS = 1_000;
  private static final long MAX_INTERVAL_MILLIS = 3_600_000;

  /**
   * Caps the questions sent at once, so that announcements with missing records cannot trigger a
   * flood of queries.
   */
  static final int MAX_DUE_QUESTIONS = 256;

  private record Retry(long due, long intervalMillis) {}

  private final Map<Q, Retry> asked = new HashMap<>();

  /**
   * Returns the open questions that are due, in order. Stops tracking questions that are no longer
   * open.
   */
  List<Q> due(long now, Set<Q> open) {
    asked.keySet().retainAll(open);
    List<Q> due = new ArrayList<>();
    for (Q question : open) {
      Retry last = asked.get(question);
      if (due.size() < MAX_DUE_QUESTIONS && (last == null || now >= last.due)) {
        long interval =
            last == null
                ? MIN_INTERVAL_MILLIS
                : Math.min(2 * last.intervalMillis, MAX_INTERVAL_MILLIS);
        asked.put(question, new Retry(now + interval, interval));
        due.add(question);
      }
    }
    return due;
  }

  /** Resets the backoff for all questions. */
  void restart() {
    asked.clear();
  }

  /** Resets the backoff for the given question. */
  void restart(Q question) {
    asked.remove(question);
  }
}
