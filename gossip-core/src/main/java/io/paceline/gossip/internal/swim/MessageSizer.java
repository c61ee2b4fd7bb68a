package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message;

/** Computes the wire size of messages for the engine. */
public interface MessageSizer {
  /** Returns the size of the message including its type byte, before compression and encryption. */
  int bytes(Message message);

  /**
   * Returns the maximum datagram payload size, after subtracting the label and encryption overhead.
   */
  int maxPacketBytes();
}
