package io.paceline.gossip.message;

/**
 * A suspicion: {@code from} got no ack from {@code node}.
 *
 * @param incarnation the suspected incarnation
 * @param node the suspect
 * @param from the suspecting member
 */
public record Suspect(long incarnation, String node, String from) implements Message {
  @Override
  public MessageType type() {
    return MessageType.SUSPECT;
  }
}
