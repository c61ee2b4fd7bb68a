package io.paceline.gossip.internal.node;

import io.paceline.catalog.Subscription;
import io.paceline.common.internal.concurrent.CoalescedTask;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Tells listeners which members have a network coordinate. Thread-safe. */
final class CoordinateWatches {
  private final List<Watch> watches = new CopyOnWriteArrayList<>();
  private volatile Set<String> members = Set.of();

  void publish(Set<String> current) {
    boolean changed = !current.equals(members);
    members = current;
    if (changed) {
      watches.forEach(watch -> watch.task.wake());
    }
  }

  Subscription watch(Consumer<? super Set<String>> listener, Executor executor) {
    Watch watch = new Watch(listener, executor);
    watches.add(watch);
    watch.task.wake();
    return watch;
  }

  private final class Watch implements Subscription {
    private final CoalescedTask task;

    Watch(Consumer<? super Set<String>> listener, Executor executor) {
      task = new CoalescedTask("a coordinate listener", () -> deliver(listener), executor);
    }

    private void deliver(Consumer<? super Set<String>> listener) {
      task.call(() -> listener.accept(members));
    }

    @Override
    public void close() {
      task.close();
      watches.remove(this);
    }
  }
}
