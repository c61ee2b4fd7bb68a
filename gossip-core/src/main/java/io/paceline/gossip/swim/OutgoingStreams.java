package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.PeerAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The streams that the engine opened and that have not ended yet. */
final class OutgoingStreams {
  private final SwimOutbox out;
  private final Map<StreamId, PeerAddress> open = new HashMap<>(); // looked up and counted only
  private long next = 1;

  OutgoingStreams(SwimOutbox out) {
    this.out = out;
  }

  StreamId open(PeerAddress to, Message first) {
    StreamId stream = new StreamId(true, next++);
    open.put(stream, to);
    out.openStream(stream, to, first);
    return stream;
  }

  void close(StreamId stream) {
    open.remove(stream);
    out.closeStream(stream);
  }

  /**
   * Records the end of a stream that the engine did not close. Returns its destination, or null if
   * a peer opened it.
   */
  @Nullable PeerAddress ended(StreamId stream) {
    return open.remove(stream);
  }

  /** Returns the number of open streams to a peer. */
  int countTo(PeerAddress peer) {
    return Collections.frequency(open.values(), peer);
  }
}
