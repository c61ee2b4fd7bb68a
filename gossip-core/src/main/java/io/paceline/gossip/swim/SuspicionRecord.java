package io.paceline.gossip.swim;

import java.time.Instant;

/**
 * One entry in a member's suspicion history.
 *
 * @param atNanos the engine time of the event
 * @param kind what happened
 * @param incarnation the member's incarnation that the entry refers to
 * @param by the reporting member, or empty if the local node made the observation
 * @param detail human-readable details, such as the missing acks or the number of confirmations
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
