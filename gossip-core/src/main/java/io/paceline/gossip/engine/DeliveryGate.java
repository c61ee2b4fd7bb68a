package io.paceline.gossip.engine;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds steps back until the node's listeners have the catalog. One delivery is awaited at a time;
 * steps that arrive meanwhile may concern a later catalog, and wait for the next one.
 */
final class DeliveryGate {
  /** The steps send acks, and a peer repeats a request that gets none. */
  private static final int STEPS_MAX = 16_384;

  private final Outbox out;
  private List<Runnable> current = List.of();
  private List<Runnable> next = new ArrayList<>();

  DeliveryGate(Outbox out) {
    this.out = out;
  }

  /** Returns false if the step was dropped at the limit. */
  boolean add(Runnable step) {
    if (next.size() == STEPS_MAX) {
      return false;
    }
    next.add(step);
    awaitNext();
    return true;
  }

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
