package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.QueryMessage;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Queries that the application may still respond to, once each, until they time out. At the limit
 * the oldest is evicted.
 */
final class IncomingQueries {
  static final int PENDING_MAX = 1024;

  /** Caps the timeout that the originator requests. */
  private static final long TIMEOUT_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private record Pending(QueryMessage query, Timer timeout) {}

  private final QueryReplies replies;
  private final DeadlineQueue timers;
  private final Consumer<ReceivedQuery> out;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long number;

  IncomingQueries(QueryReplies replies, DeadlineQueue timers, Consumer<ReceivedQuery> out) {
    this.replies = replies;
    this.timers = timers;
    this.out = out;
  }

  /** Hands a query to the application. */
  void onQuery(long nowNanos, QueryMessage query) {
    if (query.timeoutNanos() <= 0) {
      return;
    }
    long id = number++;
    long timeoutNanos = Math.min(query.timeoutNanos(), TIMEOUT_NANOS_MAX);
    long deadlineNanos = nowNanos + timeoutNanos;
    Timer timeout = timers.at(deadlineNanos, now -> pending.remove(id));
    pending.put(id, new Pending(query, timeout));
    if (pending.size() > PENDING_MAX) {
      drop(pending.keySet().iterator().next());
    }
    out.accept(
        new ReceivedQuery(id, query.name(), query.payload(), query.sourceNode(), deadlineNanos));
  }

  /**
   * The application's answer.
   *
   * @return false if the query has timed out or was already answered
   * @throws IllegalArgumentException if it is too large; the caller may respond again
   */
  boolean respond(long nowNanos, long id, Bytes payload) {
    Pending found = pending.get(id);
    if (found == null) {
      return false;
    }
    replies.send(nowNanos, found.query, 0, payload);
    drop(id);
    return true;
  }

  private void drop(long id) {
    Pending dropped = pending.remove(id);
    if (dropped != null) {
      dropped.timeout.cancel();
    }
  }
}
