package io.paceline.gossip.internal.node;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.CoalescedTask;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listeners for user events, or those for messages. Each listener has its own bounded queue, so
 * a slow one delays neither the engine nor the others. Thread-safe, but only the engine thread may
 * call {@link #offer}.
 */
final class PayloadListeners<T> {
  private static final Logger log = LoggerFactory.getLogger(PayloadListeners.class);

  static final int MAX_QUEUED_BYTES = 8 << 20;

  /** The approximate heap size of a queued item, apart from its content. */
  static final int ITEM_BYTES = 128;

  private final String description;
  private final ToIntFunction<T> contentBytes;
  private final Executor executor;
  private final List<Feed> feeds = new CopyOnWriteArrayList<>();

  /**
   * Creates an empty set of listeners.
   *
   * @param description a listener's name in log messages, such as "an event listener"
   */
  PayloadListeners(String description, ToIntFunction<T> contentBytes, Executor executor) {
    this.description = description;
    this.contentBytes = contentBytes;
    this.executor = executor;
  }

  /** Adds a listener, which receives every item that is offered from now on. */
  Subscription add(Consumer<? super T> listener) {
    Feed feed = new Feed(requireNonNull(listener, "listener"));
    feeds.add(feed);
    return feed;
  }

  /** Queues an item for each listener that has room for it, and returns whether there was one. */
  boolean offer(T item) {
    boolean queued = false;
    for (Feed feed : feeds) {
      queued |= feed.offer(item);
    }
    return queued;
  }

  private int bytes(T item) {
    return ITEM_BYTES + contentBytes.applyAsInt(item);
  }

  private final class Feed implements Subscription {
    private final Consumer<? super T> listener;
    private final CoalescedTask task = new CoalescedTask(description, this::deliver, executor);
    private final Queue<T> waiting = new ConcurrentLinkedQueue<>();
    private final Semaphore room = new Semaphore(MAX_QUEUED_BYTES);

    /** Whether an overflow has been logged since the listener last caught up. */
    private volatile boolean warned;

    Feed(Consumer<? super T> listener) {
      this.listener = listener;
    }

    boolean offer(T item) {
      boolean fits = room.tryAcquire(bytes(item));
      if (fits) {
        waiting.add(item);
      } else if (!warned) {
        warned = true;
        log.warn(
            "{} is {} MiB behind; dropping whatever does not fit in its queue; make it return sooner, or send less",
            description,
            MAX_QUEUED_BYTES >> 20);
      }
      task.wake();
      return fits;
    }

    private void deliver() {
      while (!waiting.isEmpty()) {
        T item = waiting.remove();
        room.release(bytes(item));
        task.call(() -> listener.accept(item));
      }
      warned = false;
    }

    @Override
    public void close() {
      feeds.remove(this);
      task.close();
    }
  }
}
