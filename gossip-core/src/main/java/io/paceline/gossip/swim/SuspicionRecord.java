package io.paceline.gossip.swim;

import java.time.Instant;

/**
 * One entry in a member's suspicion history.
 *
 * @param atNanos engine time
 * @param kind what happened
 * @param incarnation the member's incarnation that the entry refers to
 * @param by the reporting member; empty for the local node
 * @param detail human-readable: the missing acks, or the number of confirmations
 */
public record SuspicionRecord(
    long atNanos, SuspicionEvent.Kind kind, long incarnation, String by, String detail) {

  /**
   * Converts engine time to wall-clock time; {@code now} and {@code nowNanos} are the same instant.
   */
  public SuspicionEvent toEvent(Instant now, long nowNanos) {
    return SuspicionEvent.of(now.minusNanos(nowNanos - atNanos), kind, incarnation, by, detail);
  }
}
