package io.paceline.gossip.internal.serf;

/**
 * Reasons for dropping a message from a peer. Dropped messages are counted and otherwise ignored.
 */
public enum SerfDrop {
  MALFORMED("The message cannot be decoded."),
  INVALID_TIME("The message's Lamport timestamp is too high to be valid."),
  OLD("The event or query is too old for duplicate detection."),
  OVERSIZED("The message exceeds the size limit."),
  EXCESS("Too many events have the same Lamport timestamp."),
  NON_MEMBER(
      "The message is a query response from a non-member, or asks this node to send data to a"
          + " non-member."),
  UNSOLICITED("The message is a response, but no matching query is running.");

  private final String description;

  SerfDrop(String description) {
    this.description = description;
  }

  /** Returns the description shown in {@code docs/reference/metrics.md}. */
  public String description() {
    return description;
  }
}
