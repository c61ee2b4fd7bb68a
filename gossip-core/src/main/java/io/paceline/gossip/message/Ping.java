package io.paceline.gossip.message;

import org.jspecify.annotations.Nullable;

/**
 * A direct probe (SWIM's ping). The ack goes to {@code source} where one is given, else to the
 * sender of the datagram.
 *
 * @param seqNo copied into the ack
 * @param node the intended recipient's name; empty is accepted by any member
 * @param sourceNode the sender's name, empty if unknown
 * @param source where the ack should go
 * @param target if present, only a process that advertises this address acks. This field is
 *     Paceline's own; other members ignore it and ack by name alone
 */
public record Ping(
    long seqNo,
    String node,
    String sourceNode,
    @Nullable PeerAddress source,
    @Nullable PeerAddress target)
    implements Message {

  /** A ping without Paceline's own field. */
  public Ping(long seqNo, String node, String sourceNode, @Nullable PeerAddress source) {
    this(seqNo, node, sourceNode, source, null);
  }

  @Override
  public MessageType type() {
    return MessageType.PING;
  }

  /**
   * Whether the sender advertises another IP address than the datagram came from. Addresses of
   * different families are not compared: a host with both sends from the family of the receiver.
   */
  public boolean advertisesOtherIp(PeerAddress from) {
    return source != null
        && !source.ip().equals(from.ip())
        && source.ip().getAddress().length == from.ip().getAddress().length;
  }
}
