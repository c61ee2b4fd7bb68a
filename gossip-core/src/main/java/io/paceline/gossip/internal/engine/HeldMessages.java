package io.paceline.gossip.internal.engine;

import io.paceline.gossip.internal.engine.EngineEvent.MessagesReceived;
import io.paceline.gossip.internal.swim.DeadlineQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Delays the messages of a sender that is not listed yet, so that a listener can reply to them. A
 * new member's first message often overtakes its join broadcast. No message is ever refused here:
 * when the time or the room runs out, it is delivered anyway. Confined to the engine's thread.
 */
final class HeldMessages {
  /** Well below every profile's stream timeout, because the sender waits for a confirmation. */
  static final Duration MAX_DELAY = Duration.ofSeconds(2);

  /** A sender that stays unlisted is delayed once in this period, not once for each batch. */
  private static final Duration DELAY_PERIOD = Duration.ofSeconds(30);

  static final int MAX_SENDERS = 1_024;
  static final int MAX_BYTES = 8 << 20;

  /** The approximate heap size of a held message, apart from its payload and sender. */
  private static final int ENTRY_BYTES = 128;

  private static final class Hold {
    final List<MessagesReceived> batches = new ArrayList<>();
    final List<DeadlineQueue.Timer> timers = new ArrayList<>();
    boolean expired;
  }

  private final DeadlineQueue timers;
  private final Outbox out;
  private final Map<String, Hold> holds = new HashMap<>();
  private int heldBytes;

  HeldMessages(DeadlineQueue timers, Outbox out) {
    this.timers = timers;
    this.out = out;
  }

  /** Delivers a batch when its sender is {@linkplain #release released}, or at a limit. */
  void hold(long nowNanos, MessagesReceived batch) {
    if (holds.size() == MAX_SENDERS && !holds.containsKey(batch.from())) {
      out.event(batch);
      return;
    }
    Hold hold = holds.computeIfAbsent(batch.from(), sender -> begin(nowNanos, sender));
    hold.batches.add(batch);
    heldBytes += bytes(batch);
    if (hold.expired || heldBytes > MAX_BYTES) {
      expire(hold);
    }
  }

  private Hold begin(long nowNanos, String sender) {
    Hold hold = new Hold();
    hold.timers.add(timers.at(nowNanos + MAX_DELAY.toNanos(), _ -> expire(hold)));
    hold.timers.add(timers.at(nowNanos + DELAY_PERIOD.toNanos(), _ -> release(sender)));
    return hold;
  }

  /** Delivers a sender's held messages, if it has any. */
  void release(String sender) {
    Hold hold = holds.remove(sender);
    if (hold != null) {
      hold.timers.forEach(DeadlineQueue.Timer::cancel);
      expire(hold);
    }
  }

  private void expire(Hold hold) {
    hold.expired = true;
    for (MessagesReceived batch : hold.batches) {
      heldBytes -= bytes(batch);
      out.event(batch);
    }
    hold.batches.clear();
  }

  private static int bytes(MessagesReceived batch) {
    int payloads = batch.payloads().stream().mapToInt(each -> ENTRY_BYTES + each.size()).sum();
    return batch.from().length() + payloads;
  }
}
