package io.paceline.catalog.watch;

import io.paceline.catalog.CatalogEvent;
import io.paceline.catalog.CatalogEvent.Current;
import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Failover;
import io.paceline.catalog.ServiceCatalog.ServiceListener;
import io.paceline.catalog.ServiceView;
import io.paceline.catalog.Subscription;
import io.paceline.concurrent.CoalescedTask;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A watch of one service. The publisher's thread wakes it, and {@link CoalescedTask} runs it on the
 * listener's executor. The listener never runs concurrently, and each wake-up is followed by a read
 * of that snapshot or a newer one.
 */
final class Watch implements Subscription {

  private final String service;
  private final ServiceListener listener;
  private final Supplier<CatalogSnapshot> catalog;
  private final Consumer<Watch> onClose;

  private final CoalescedTask task;

  /** The last view compared by the publisher; confined to its thread. */
  private @Nullable ServiceView published;

  /** The last delivered view; accessed only by the running task. */
  private @Nullable ServiceView delivered;

  Watch(
      String service,
      ServiceListener listener,
      Executor executor,
      Supplier<CatalogSnapshot> catalog,
      Consumer<Watch> onClose) {
    this.service = service;
    this.listener = listener;
    this.catalog = catalog;
    this.onClose = onClose;
    this.task = new CoalescedTask("a listener of service " + service, this::deliver, executor);
  }

  void onPublished(CatalogSnapshot snapshot) {
    ServiceView view = snapshot.preferred(service, Failover.ANY);
    if (published == null || differs(published, view)) {
      published = view;
      wake();
    }
  }

  void wake() {
    task.wake();
  }

  private void deliver() {
    ServiceView view = catalog.get().preferred(service, Failover.ANY);
    ServiceView before = delivered;
    delivered = view;
    if (before == null) {
      emit(Current.of(service, view));
    } else if (differs(before, view)) {
      CatalogEvent.between(service, before.entries(), view.entries()).forEach(this::emit);
    }
  }

  private void emit(CatalogEvent event) {
    task.call(() -> listener.onEvent(event));
  }

  /** Each lookup of a missing service returns a new empty view. */
  @SuppressWarnings("ReferenceEquality") // a view is replaced only when something changed
  private static boolean differs(ServiceView a, ServiceView b) {
    return a != b && !(a.isEmpty() && b.isEmpty());
  }

  @Override
  public void close() {
    task.close();
    onClose.accept(this);
  }
}
