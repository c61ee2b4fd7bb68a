package io.paceline.gossip.serf;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.QueryProgress;
import io.paceline.gossip.message.QueryMessage;
import io.paceline.gossip.message.QueryResponse;
import io.paceline.gossip.swim.Counters;
import io.paceline.gossip.swim.DeadlineQueue;
import io.paceline.gossip.swim.DeadlineQueue.Timer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The running queries of this node. Acks and responses are collected until the timeout, and relayed
 * duplicates are counted once.
 */
final class OutgoingQueries {
  static final int RUNNING_MAX = 256;

  /** Receives the progress of a query. */
  @FunctionalInterface
  interface Listener {
    void onProgress(long nowNanos, QueryProgress progress);
  }

  private final class Running {
    final QueryMessage query;
    final Listener listener;
    final Timer timeout;
    final Set<String> acknowledged = new LinkedHashSet<>();
    final Map<String, Bytes> answers = new LinkedHashMap<>();

    Running(long nowNanos, QueryMessage query, Listener listener) {
      this.query = query;
      this.listener = listener;
      this.timeout = timers.at(nowNanos + query.timeoutNanos(), this::finish);
    }

    void onResponse(long nowNanos, QueryResponse response) {
      boolean ack = (response.flags() & QueryResponse.FLAG_ACK) != 0;
      if (ack && acknowledged.add(response.from())) {
        listener.onProgress(nowNanos, QueryProgress.Acknowledged.of(response.from()));
      } else if (!ack && !answers.containsKey(response.from())) {
        answers.put(response.from(), response.payload());
        listener.onProgress(
            nowNanos, QueryProgress.Responded.of(response.from(), response.payload()));
      }
    }

    void finish(long nowNanos) {
      timeout.cancel();
      if (running.remove(query.lTime()) != null) {
        listener.onProgress(nowNanos, QueryProgress.Finished.of(acknowledged, answers));
      }
    }
  }

  private final MemberDirectory directory;
  private final DeadlineQueue timers;
  private final Counters<SerfDrop> drops;
  private final Map<Long, Running> running = new LinkedHashMap<>();

  OutgoingQueries(MemberDirectory directory, DeadlineQueue timers, Counters<SerfDrop> drops) {
    this.directory = directory;
    this.timers = timers;
    this.drops = drops;
  }

  /**
   * @throws IllegalArgumentException if too many run already
   */
  void requireRoom() {
    if (running.size() >= RUNNING_MAX) {
      throw new IllegalArgumentException(RUNNING_MAX + " queries are already running");
    }
  }

  void begin(long nowNanos, QueryMessage query, Listener listener) {
    running.put(query.lTime(), new Running(nowNanos, query, listener));
  }

  /** Ends a query before its timeout. */
  void finish(long nowNanos, QueryMessage query) {
    Running found = running.get(query.lTime());
    if (found != null) {
      found.finish(nowNanos);
    }
  }

  /** A response by packet; only members may respond, which bounds what a query gathers. */
  void onResponse(long nowNanos, QueryResponse response) {
    Running found = running.get(response.lTime());
    if (found == null || found.query.id() != response.id()) {
      drops.increment(SerfDrop.UNSOLICITED);
    } else if (directory.get(response.from()) == null) {
      drops.increment(SerfDrop.NON_MEMBER);
    } else {
      found.onResponse(nowNanos, response);
    }
  }
}
