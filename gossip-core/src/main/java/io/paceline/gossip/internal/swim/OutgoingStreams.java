package io.paceline.gossip.internal.swim;

import io.paceline.gossip.internal.message.Message;
import io.paceline.gossip.internal.message.Message.Ack;
import io.paceline.gossip.internal.message.Message.ErrorMessage;
import io.paceline.gossip.internal.message.Message.PushPull;
import io.paceline.gossip.internal.message.PeerAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the streams opened by the engine. Every request completes with either a response or a
 * failure, regardless of how the peer behaves, unless the engine closes the stream first.
 */
final class OutgoingStreams {
  private record Request(
      PeerAddress peer,
      Class<? extends Message> expected,
      ObjLongConsumer<Message> onResponse,
      ObjLongConsumer<StreamFailure> onFailure) {}

  private final SwimOutbox out;
  private final Map<StreamId, Request> open = new HashMap<>();

  /** The peers whose push/pulls are currently transferring a large member list. */
  private final Map<StreamId, PeerAddress> memberLists = new HashMap<>();

  private long next = 1;

  OutgoingStreams(SwimOutbox out) {
    this.out = out;
  }

  /** Sends a fire-and-forget message on a new stream. */
  void send(PeerAddress to, Message message) {
    request(to, message, Message.class, (_, _) -> {}, (_, _) -> {});
  }

  /**
   * Sends a request on a new stream, which is closed when the response arrives. Ping streams are
   * left open after the ack because they may become crash watches; if such a stream later ends,
   * {@code onFailure} is called.
   */
  <R extends Message> StreamId request(
      PeerAddress to,
      Message request,
      Class<R> expected,
      ObjLongConsumer<R> onResponse,
      ObjLongConsumer<StreamFailure> onFailure) {
    StreamId stream = new StreamId(true, next++);
    ObjLongConsumer<Message> typed =
        (message, now) -> onResponse.accept(expected.cast(message), now);
    open.put(stream, new Request(to, expected, typed, onFailure));
    out.openStream(stream, to, request);
    return stream;
  }

  void close(StreamId stream) {
    open.remove(stream);
    memberLists.remove(stream);
    out.closeStream(stream);
  }

  void onMessage(long nowNanos, StreamId stream, Message message) {
    Request request = open.get(stream);
    if (request == null) {
      return;
    }
    if (request.expected.isInstance(message)) {
      if (request.expected != Ack.class) {
        close(stream);
      }
      request.onResponse.accept(message, nowNanos);
    } else {
      close(stream);
      String text =
          message instanceof ErrorMessage error
              ? "peer says: " + error.error()
              : "unexpected response";
      request.onFailure.accept(new StreamFailure(CloseReason.MALFORMED, text), nowNanos);
    }
  }

  /** Called when a stream ends without the engine having closed it. */
  void onClosed(long nowNanos, StreamId stream, CloseReason reason) {
    Request request = open.remove(stream);
    memberLists.remove(stream);
    if (request != null) {
      request.onFailure.accept(new StreamFailure(reason, reason.text()), nowNanos);
    }
  }

  void onProgress(StreamId stream) {
    Request request = open.get(stream);
    if (request != null && request.expected == PushPull.class) {
      memberLists.put(stream, request.peer);
    }
  }

  /** Returns the peers that have a long-running push/pull still making progress. */
  Collection<PeerAddress> transferringMemberLists() {
    return memberLists.values();
  }

  /** Returns the remote address of an open data stream, or null for a ping stream. */
  @Nullable PeerAddress peerOfTransfer(StreamId stream) {
    Request request = open.get(stream);
    return request == null || request.expected == Ack.class ? null : request.peer;
  }

  /** Returns the number of open streams to a peer. */
  long countTo(PeerAddress peer) {
    return open.values().stream().filter(request -> request.peer.equals(peer)).count();
  }
}
