package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import java.util.List;

/**
 * The engine's output. Calls come in order, on the engine's thread, and must never re-enter the
 * engine: their results arrive as later inputs.
 */
public interface SwimOutbox {
  /**
   * Send one datagram, best effort.
   *
   * @param parts at least one; several go as a compound
   * @param checksum whether the receiver is known to understand a CRC
   */
  void packet(PeerAddress to, List<Message> parts, boolean checksum);

  /** Open a stream, send the first message, then deliver the peer's responses. */
  void openStream(StreamId stream, PeerAddress to, Message first);

  /**
   * Keep a stream open for as long as both sides want: it has no timeout, {@link #reply} does not
   * close it, and it no longer counts against the stream limits. The engine limits their number.
   */
  void keepStream(StreamId stream);

  /** Respond on a stream that a peer opened, then close it unless it is kept. */
  void reply(StreamId stream, Message message);

  /** Close a stream. None of its messages will be delivered afterwards. */
  void closeStream(StreamId stream);
}
