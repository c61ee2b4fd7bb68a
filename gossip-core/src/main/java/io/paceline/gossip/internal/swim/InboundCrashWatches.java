package io.paceline.gossip.internal.swim;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.Ping;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks incoming crash watches, the connections that peers keep open to the local member; see
 * {@link OutboundCrashWatches}. Watches have their own connection limit, so they don't compete with
 * other streams for slots.
 *
 * <p>Watches from unknown members are accepted, because a peer may learn about this member before
 * this member learns about it. When the limit is reached, the oldest watch is closed, skipping
 * watches from this member's predecessors on the ring.
 */
final class InboundCrashWatches {
  private record Accepted(String watcher, DeadlineQueue.Timer expiry) {}

  private final SwimContext context;
  private final OutboundCrashWatches outbound;

  /** The accepted watches, oldest first. */
  private final Map<StreamId, Accepted> accepted = new LinkedHashMap<>();

  InboundCrashWatches(SwimContext context, OutboundCrashWatches outbound) {
    this.context = context;
    this.outbound = outbound;
  }

  void onPing(long nowNanos, StreamId stream, Ping ping) {
    if (accepted.size() >= SwimLimits.MAX_WATCHES) {
      evict(nowNanos);
    }
    // Expire the watch eventually. Watchers renew their watches, so the timer fires only if the
    // watcher's host is gone.
    DeadlineQueue.Timer expiry =
        context.timers.at(nowNanos + 2 * OutboundCrashWatches.RENEWAL_NANOS, _ -> close(stream));
    accepted.put(stream, new Accepted(ping.sourceNode(), expiry));
    context.out.keepStream(stream);
    context.out.reply(stream, new Ack(ping.seqNo(), Bytes.EMPTY));
  }

  void onStreamEnded(StreamId stream) {
    Accepted ended = accepted.remove(stream);
    if (ended != null) {
      ended.expiry.cancel();
    }
  }

  private void evict(long nowNanos) {
    List<String> predecessors = outbound.ring().predecessors(context.localName);
    StreamId oldest = accepted.keySet().iterator().next();
    close(
        accepted.entrySet().stream()
            .filter(entry -> !predecessors.contains(entry.getValue().watcher))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(oldest));
    context.counters.increment(SwimCounter.WATCHES_EVICTED);
    context.logLimit(
        nowNanos,
        "more than "
            + SwimLimits.MAX_WATCHES
            + " peers watch this member; closing the oldest watch");
  }

  private void close(StreamId stream) {
    onStreamEnded(stream);
    context.out.closeStream(stream);
  }
}
