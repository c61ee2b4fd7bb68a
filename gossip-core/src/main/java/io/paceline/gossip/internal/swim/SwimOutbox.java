package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.List;

/**
 * Performs network I/O for the engine. Methods are called in order on the engine thread and must
 * not call back into the engine. Results are delivered asynchronously as engine inputs.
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
   * Keeps a stream open until either side closes it. The stream no longer times out, is not closed
   * by {@link #reply}, and does not count toward the stream limits. The engine enforces its own
   * limit on such streams.
   */
  void keepStream(StreamId stream);

  /** Responds on an incoming stream and then closes it, unless it is being kept open. */
  void reply(StreamId stream, Message message);

  /** Closes a stream. None of its messages will be delivered afterwards. */
  void closeStream(StreamId stream);
}
