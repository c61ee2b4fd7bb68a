package io.paceline.gossip.internal.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Defers acks until the node's listeners have received the current catalog. Only one delivery is in
 * flight at a time. Acks added in the meantime may depend on a newer catalog, so they wait for the
 * next delivery.
 */
final class DeliveryGate {
  /**
   * The maximum number of deferred steps. Dropping one is safe, because it only sends an ack and
   * the peer retries its request.
   */
  private static final int STEPS_MAX = 16_384;

  private record Step(String owner, Runnable ack) {}

  private final Outbox out;
  private List<Step> current = List.of();
  private List<Step> next = new ArrayList<>();

  DeliveryGate(Outbox out) {
    this.out = out;
  }

  /** Defers an ack to an owner. Returns false if it was dropped because the queue is full. */
  boolean add(String owner, Runnable ack) {
    if (next.size() == STEPS_MAX) {
      return false;
    }
    next.add(new Step(owner, ack));
    awaitNext();
    return true;
  }

  /** Sends the deferred acks to the given owners, and drops the others. */
  void onDelivered(Set<String> owners) {
    List<Step> due = current;
    current = List.of();
    awaitNext();
    due.stream().filter(step -> owners.contains(step.owner())).forEach(step -> step.ack().run());
  }

  private void awaitNext() {
    if (current.isEmpty() && !next.isEmpty()) {
      current = next;
      next = new ArrayList<>();
      out.event(
          new EngineEvent.DeliveryAwaited(
              current.stream().map(Step::owner).collect(Collectors.toSet())));
    }
  }
}
