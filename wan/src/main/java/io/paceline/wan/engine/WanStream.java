package io.paceline.wan.engine;

import io.paceline.catalog.Bytes;

/** An authenticated, ordered stream of messages. Calls must never re-enter the engine. */
public interface WanStream {
  /**
   * Queues a message, even while the stream is still connecting. A closed stream ignores the
   * message.
   */
  void send(Bytes message);

  /**
   * Returns whether the send queue is short enough to continue a transfer. When that becomes true
   * again, the driver calls {@link WanEngine#onWritable}.
   */
  boolean isWritable();

  /**
   * Returns whether the peer has presented a certificate with exactly this DNS name, ignoring case.
   */
  default boolean isCertifiedAs(String name) {
    return false;
  }

  /** Closes the stream. Queued messages are sent if the socket has room for them. */
  void close();
}
