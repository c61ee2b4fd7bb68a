package io.paceline.gossip.internal.swim;

/**
 * Describes why a stream request failed.
 *
 * @param text a description for operators, which may include text from the peer
 */
public record StreamFailure(CloseReason reason, String text) {
  /** Returns whether the peer sent a readable message, which {@link #text} then describes. */
  public boolean isFromPeer() {
    return !text.equals(reason.text());
  }
}
