package io.paceline.gossip.serf;

/**
 * Reasons for dropping a message from a peer. Dropped messages are counted and otherwise ignored.
 */
public enum SerfDrop {
  MALFORMED("The message cannot be decoded."),
  IMPLAUSIBLE_TIME("Its Lamport time is higher than any correct clock can be."),
  OLD("The event or query is too old for duplicate detection."),
  OVERSIZED("The message exceeds the size limit."),
  EXCESS("The buffer that tracks such messages is full."),
  NON_MEMBER("It asks this node to send a message to an address that no member has."),
  UNSOLICITED("It is a response, but no matching query is running.");

  private final String description;

  SerfDrop(String description) {
    this.description = description;
  }

  /** Returns the description shown in {@code docs/reference/metrics.md}. */
  public String description() {
    return description;
  }
}
