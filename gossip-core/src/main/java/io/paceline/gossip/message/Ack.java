package io.paceline.gossip.message;

import io.paceline.catalog.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The response to a ping. Its last two fields are Paceline's own, and ignored by other members.
 *
 * @param seqNo copied from the ping
 * @param payload Serf's network coordinate, empty over TCP and in forwarded acks
 * @param seen where the ping came from, if that is not the IP address that its sender advertises
 *     and the sender is not an alive member here: it may not be reachable there
 * @param uptimeMillis how long the process has been running; only in the ack of a ping with a
 *     {@link Ping#target}, else 0
 */
public record Ack(long seqNo, Bytes payload, @Nullable PeerAddress seen, long uptimeMillis)
    implements Message {

  /** An ack without Paceline's own fields. */
  public Ack(long seqNo, Bytes payload) {
    this(seqNo, payload, null, 0);
  }

  @Override
  public MessageType type() {
    return MessageType.ACK;
  }
}
