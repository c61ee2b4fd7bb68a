package io.paceline.gossip.swim;

import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Message.Ack;
import io.paceline.gossip.message.Message.ErrorMessage;
import io.paceline.gossip.message.Message.PushPull;
import io.paceline.gossip.message.PeerAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The streams that the engine has opened. Whatever the peer does, each request gets its response or
 * a failure, unless the engine closes the stream first.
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

  /** Sends a message, and ignores the outcome. */
  void send(PeerAddress to, Message message) {
    request(to, message, Message.class, (response, now) -> {}, (failure, now) -> {});
  }

  /**
   * Sends a request. Its response closes the stream, except for an ack, because the stream of a
   * ping may become a watch. The end of such a stream counts as a failure.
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

  /** Handles the end of a stream that the engine did not close itself. */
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

  /** Returns the peers with a long push/pull that is still making progress. */
  Collection<PeerAddress> transferringMemberLists() {
    return memberLists.values();
  }

  /** Returns the peer of an open stream that carries data, or null if it carries a ping. */
  @Nullable PeerAddress peerOfTransfer(StreamId stream) {
    Request request = open.get(stream);
    return request == null || request.expected == Ack.class ? null : request.peer;
  }

  /** Returns the number of open streams to a peer. */
  long countTo(PeerAddress peer) {
    return open.values().stream().filter(request -> request.peer.equals(peer)).count();
  }
}
