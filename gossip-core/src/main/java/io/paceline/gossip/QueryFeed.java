package io.paceline.gossip;

import static java.util.Objects.requireNonNull;

import io.paceline.concurrent.CoalescedTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Delivers the progress of one query, or the calls of one handler, in order. The queue is bounded:
 * each member acks and responds once, and pending handler calls have a limit. Safe for use by many
 * threads.
 */
final class QueryFeed<T> {
  private final Consumer<? super T> listener;
  private final CoalescedTask task;
  private final Queue<T> waiting = new ConcurrentLinkedQueue<>();

  QueryFeed(Consumer<? super T> listener, Executor executor) {
    this.listener = requireNonNull(listener, "listener");
    this.task = new CoalescedTask("a query listener", this::deliver, executor);
  }

  void offer(T item) {
    waiting.add(item);
    task.wake();
  }

  private void deliver() {
    while (!waiting.isEmpty()) {
      T item = waiting.remove();
      task.call(() -> listener.accept(item));
    }
  }
}
