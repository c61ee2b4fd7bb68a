package io.paceline.catalog.watch;

import io.paceline.catalog.CatalogSnapshot;
import io.paceline.catalog.Subscription;
import io.paceline.concurrent.CoalescedTask;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A watch of the whole catalog. It delivers the newest snapshot and skips older ones. */
final class SnapshotWatch implements Subscription {

  private final Consumer<? super CatalogSnapshot> listener;
  private final Supplier<CatalogSnapshot> catalog;
  private final Consumer<SnapshotWatch> onClose;
  private final CoalescedTask task;

  /** The last delivered snapshot; accessed only by the running task. */
  private @Nullable CatalogSnapshot delivered;

  SnapshotWatch(
      Consumer<? super CatalogSnapshot> listener,
      Executor executor,
      Supplier<CatalogSnapshot> catalog,
      Consumer<SnapshotWatch> onClose) {
    this.listener = listener;
    this.catalog = catalog;
    this.onClose = onClose;
    this.task = new CoalescedTask("a listener of the catalog", this::deliver, executor);
  }

  void wake() {
    task.wake();
  }

  @SuppressWarnings("ReferenceEquality") // a snapshot is replaced only when something changed
  private void deliver() {
    CatalogSnapshot snapshot = catalog.get();
    if (snapshot != delivered) {
      delivered = snapshot;
      task.call(() -> listener.accept(snapshot));
    }
  }

  @Override
  public void close() {
    task.close();
    onClose.accept(this);
  }
}
