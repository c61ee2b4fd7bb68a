package io.paceline.gossip.internal.engine;

import java.util.ArrayList;
import java.util.List;

/**
 * Defers acks until the node's listeners have received the current catalog. Only one delivery is in
 * flight at a time. Acks added in the meantime may depend on a newer catalog, so they wait for the
 * next delivery.
 */
final class DeferredAcks {
  /**
   * The maximum number of deferred steps. Dropping one is safe, because it only sends an ack and
   * the peer retries its request.
   */
  private static final int MAX_STEPS = 16_384;

  private final Outbox out;
  private List<Runnable> current = List.of();
  private List<Runnable> next = new ArrayList<>();

  DeferredAcks(Outbox out) {
    this.out = out;
  }

  /** Defers an ack. Returns false if it was dropped because the queue is full. */
  boolean add(Runnable ack) {
    if (next.size() == MAX_STEPS) {
      return false;
    }
    next.add(ack);
    awaitNext();
    return true;
  }

  /** Sends the deferred acks. */
  void onDelivered() {
    List<Runnable> due = current;
    current = List.of();
    awaitNext();
    due.forEach(Runnable::run);
  }

  private void awaitNext() {
    if (current.isEmpty() && !next.isEmpty()) {
      current = next;
      next = new ArrayList<>();
      out.event(new EngineEvent.DeliveryAwaited());
    }
  }
}
