package io.paceline.gossip.internal.node;

import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.gossip.internal.serf.SerfMemberEvent;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Failed;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Joined;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Left;
import io.paceline.gossip.internal.serf.SerfMemberEvent.Reaped;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Queues member events for a single listener. The engine thread adds events without blocking; the
 * listener's executor delivers them serially.
 *
 * <p>The queue is bounded by the number of members, even if the listener blocks. When it grows
 * beyond {@link #MAX_EVENTS}, only the latest event for each member is kept.
 */
final class ListenerFeed implements Subscription {

  static final int MAX_EVENTS = 1024;

  private final Consumer<? super SerfMemberEvent> listener;
  private final CoalescedTask task;
  private final Consumer<ListenerFeed> onClose;

  // guarded by this
  private List<SerfMemberEvent> waiting = new ArrayList<>();
  private int coalesceAt = MAX_EVENTS;

  ListenerFeed(
      Consumer<? super SerfMemberEvent> listener,
      Executor executor,
      Consumer<ListenerFeed> onClose) {
    this.listener = listener;
    this.task = new CoalescedTask("a membership listener", this::run, executor);
    this.onClose = onClose;
  }

  void offer(SerfMemberEvent event) {
    synchronized (this) {
      waiting.add(event);
      if (waiting.size() > coalesceAt) {
        waiting = coalesce(waiting);
        coalesceAt = Math.max(MAX_EVENTS, 2 * waiting.size());
      }
    }
    task.wake();
  }

  private void run() {
    for (List<SerfMemberEvent> batch = take(); !batch.isEmpty(); batch = take()) {
      batch.forEach(event -> task.call(() -> listener.accept(event)));
    }
  }

  private synchronized List<SerfMemberEvent> take() {
    List<SerfMemberEvent> batch = waiting;
    waiting = new ArrayList<>();
    coalesceAt = MAX_EVENTS;
    return batch;
  }

  private static List<SerfMemberEvent> coalesce(List<SerfMemberEvent> events) {
    Map<String, SerfMemberEvent> members = new LinkedHashMap<>();
    events.forEach(event -> members.merge(event.member().name(), event, ListenerFeed::coalesced));
    return new ArrayList<>(members.values());
  }

  /**
   * Merges two events for the same member. A join followed by updates is still delivered as a join.
   */
  private static SerfMemberEvent coalesced(SerfMemberEvent earlier, SerfMemberEvent later) {
    boolean down = later instanceof Failed || later instanceof Left || later instanceof Reaped;
    return earlier instanceof Joined && !down ? Joined.of(later.member()) : later;
  }

  @Override
  public void close() {
    task.close();
    onClose.accept(this);
  }
}
