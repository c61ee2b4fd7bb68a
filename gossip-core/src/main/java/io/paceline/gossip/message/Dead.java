package io.paceline.gossip.message;

/**
 * Declares a member dead, or announces that it leaves.
 *
 * @param incarnation the incarnation that it refers to
 * @param node the dead member
 * @param from the declaring member; equal to {@code node} for a graceful leave
 */
public record Dead(long incarnation, String node, String from) implements Message {
  @Override
  public MessageType type() {
    return MessageType.DEAD;
  }

  /** Whether the member left on purpose (SWIM's leave, memberlist's {@code From == Node}). */
  public boolean left() {
    return node.equals(from);
  }
}
