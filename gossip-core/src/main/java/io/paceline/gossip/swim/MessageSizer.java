package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;

/** Tells the engine how large its messages are on the wire. */
public interface MessageSizer {
  /** Returns the size of the message including its type byte, before compression and encryption. */
  int bytes(Message message);

  /** Returns how many bytes a datagram can carry, after the overhead of label and encryption. */
  int packetBytesMax();
}
