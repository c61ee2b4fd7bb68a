package io.paceline.gossip.message;

/**
 * The response to a stream whose frame could not be read.
 *
 * @param error a human-readable description
 */
public record ErrorMessage(String error) implements Message {
  @Override
  public MessageType type() {
    return MessageType.ERROR;
  }
}
