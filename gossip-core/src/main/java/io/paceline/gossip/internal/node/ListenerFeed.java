package io.paceline.gossip.internal.node;

import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.CoalescedTask;
import io.paceline.gossip.cluster.MembershipEvent;
import io.paceline.gossip.cluster.MembershipEvent.Failed;
import io.paceline.gossip.cluster.MembershipEvent.Joined;
import io.paceline.gossip.cluster.MembershipEvent.Left;
import io.paceline.gossip.cluster.MembershipEvent.Reaped;
import io.paceline.gossip.cluster.MembershipListener;
import io.paceline.gossip.cluster.UserEvent;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Queues events for a single listener. The engine thread adds events without blocking; the
 * listener's executor delivers them serially.
 *
 * <p>The queue is bounded by the number of members, even if the listener blocks. When it grows
 * beyond {@link #EVENTS_MAX}, only the latest event for each member and the newest user events are
 * kept.
 */
final class ListenerFeed implements Subscription {

  static final int EVENTS_MAX = 1024;
  static final int USER_EVENTS_MAX = 256;

  private final MembershipListener listener;
  private final CoalescedTask task;
  private final Consumer<ListenerFeed> onClose;

  // guarded by this
  private List<Object> waiting = new ArrayList<>();
  private int coalesceAt = EVENTS_MAX;

  ListenerFeed(MembershipListener listener, Executor executor, Consumer<ListenerFeed> onClose) {
    this.listener = listener;
    this.task = new CoalescedTask("a membership listener", this::run, executor);
    this.onClose = onClose;
  }

  void offer(MembershipEvent event) {
    add(event);
  }

  void offer(UserEvent event) {
    add(event);
  }

  /** Reports that the node lost a name conflict. */
  void offerNameLost(InetSocketAddress winner) {
    add(winner);
  }

  private void add(Object event) {
    synchronized (this) {
      waiting.add(event);
      if (waiting.size() > coalesceAt) {
        waiting = coalesce(waiting);
        coalesceAt = Math.max(EVENTS_MAX, 2 * waiting.size());
      }
    }
    task.wake();
  }

  private void run() {
    for (List<Object> batch = take(); !batch.isEmpty(); batch = take()) {
      batch.forEach(event -> task.call(() -> deliver(event)));
    }
  }

  private synchronized List<Object> take() {
    List<Object> batch = waiting;
    waiting = new ArrayList<>();
    coalesceAt = EVENTS_MAX;
    return batch;
  }

  private void deliver(Object event) {

    if (event instanceof MembershipEvent membership) {
      listener.onMembership(membership);
    } else if (event instanceof UserEvent userEvent) {
      listener.onUserEvent(userEvent);
    } else if (event instanceof InetSocketAddress winner) {
      listener.onNameLost(winner);
    }
  }

  private static List<Object> coalesce(List<Object> events) {
    Map<String, MembershipEvent> members = new LinkedHashMap<>();
    List<Object> userEvents = new ArrayList<>();
    for (Object event : events) {
      if (event instanceof MembershipEvent membership) {
        members.merge(membership.member().name(), membership, ListenerFeed::coalesced);
      } else {
        userEvents.add(event);
      }
    }
    int excess = Math.max(0, userEvents.size() - USER_EVENTS_MAX);
    List<Object> coalesced = new ArrayList<>(members.values());
    coalesced.addAll(userEvents.subList(excess, userEvents.size()));
    return coalesced;
  }

  /**
   * Merges two events for the same member. A join followed by updates is still delivered as a join.
   */
  private static MembershipEvent coalesced(MembershipEvent earlier, MembershipEvent later) {
    boolean down = later instanceof Failed || later instanceof Left || later instanceof Reaped;
    return earlier instanceof Joined && !down ? Joined.of(later.member()) : later;
  }

  @Override
  public void close() {
    task.close();
    onClose.accept(this);
  }
}
