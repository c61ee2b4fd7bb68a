package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import java.util.List;

/**
 * The engine's output. Calls come in order, on the engine's thread, and must never re-enter the
 * engine. Their results arrive as later inputs.
 */
public interface SwimOutbox {
  /**
   * Sends one datagram, best effort.
   *
   * @param parts one or more messages; multiple messages are sent as a compound message
   * @param checksum whether the receiver is known to understand a CRC
   */
  void packet(PeerAddress to, List<Message> parts, boolean checksum);

  /** Opens a stream, sends the first message, and then delivers the peer's responses. */
  void openStream(StreamId stream, PeerAddress to, Message first);

  /**
   * Keeps a stream open for as long as both sides want. A kept stream has no timeout, {@link
   * #reply} does not close it, and it no longer counts against the stream limits. The engine limits
   * the number of kept streams.
   */
  void keepStream(StreamId stream);

  /**
   * Responds on a stream that a peer opened, and then closes the stream unless it is being kept
   * open.
   */
  void reply(StreamId stream, Message message);

  /** Closes a stream. None of its messages will be delivered afterwards. */
  void closeStream(StreamId stream);
}
