package io.paceline.gossip.internal.swim;

import java.time.Instant;

/**
 * An entry in a member's suspicion history.
 *
 * @param atNanos when the event occurred, in engine time
 * @param kind the type of event
 * @param incarnation the incarnation that the entry refers to
 * @param by the reporting member, or empty for a local observation
 * @param detail human-readable details, such as the missing acks or the number of confirmations
 */
public record SuspicionRecord(
    long atNanos, SuspicionEvent.Kind kind, long incarnation, String by, String detail) {

  /**
   * Converts this record to an event with a wall-clock timestamp. {@code now} and {@code nowNanos}
   * must represent the same instant.
   */
  public SuspicionEvent toEvent(Instant now, long nowNanos) {
    return SuspicionEvent.of(now.minusNanos(nowNanos - atNanos), kind, incarnation, by, detail);
  }
}
