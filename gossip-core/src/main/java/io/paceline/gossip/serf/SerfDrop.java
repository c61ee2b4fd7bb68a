package io.paceline.gossip.serf;

/**
 * The reasons for which a peer's message is dropped. A drop is counted, and has no other effect.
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

  /** Returns the description that {@code docs/reference/metrics.md} shows. */
  public String description() {
    return description;
  }
}
