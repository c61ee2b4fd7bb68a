package io.paceline.gossip;

import io.paceline.service.internal.CoalescedTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Delivers the progress of one query to a listener, in order. The queue is bounded: each member
 * acks and responds once. Safe for use by many threads.
 */
final class QueryFeed {
  private final Consumer<? super QueryProgress> listener;
  private final CoalescedTask task;
  private final Queue<QueryProgress> waiting = new ConcurrentLinkedQueue<>();

  QueryFeed(Consumer<? super QueryProgress> listener, Executor executor) {
    this.listener = listener;
    this.task = new CoalescedTask("a query listener", this::deliver, executor);
  }

  void offer(QueryProgress progress) {
    waiting.add(progress);
    task.wake();
  }

  private void deliver() {
    while (!waiting.isEmpty()) {
      QueryProgress progress = waiting.remove();
      task.call(() -> listener.accept(progress));
    }
  }
}
