package io.paceline.gossip.internal.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.validation.Arguments;
import io.paceline.common.internal.validation.Names;
import io.paceline.gossip.cluster.Member;
import io.paceline.gossip.internal.message.PeerAddress;
import io.paceline.gossip.internal.replication.CatalogProtocol;
import io.paceline.gossip.internal.serf.Members;
import io.paceline.gossip.internal.serf.SerfProtocol;
import io.paceline.gossip.internal.swim.CloseReason;
import io.paceline.gossip.internal.swim.StreamFailure;
import io.paceline.gossip.internal.swim.StreamId;
import io.paceline.gossip.internal.swim.SwimProtocol;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Sends and receives an application's messages to one member (memberlist: {@code SendReliable}).
 * Each message is a memberlist user message on its own stream. Only one is in flight to each
 * member, which keeps them in order and within the recipient's stream limit. Confined to the
 * engine's thread.
 *
 * <pre>
 * message   c1 | sender | recipient | payload      a name is one length byte, followed by UTF-8
 * answer    c1 | 1 if a listener will get the message, 0 if none will, 2 if it is misaddressed
 * </pre>
 *
 * <p>The first byte is necessary because Serf's messages are user messages too. Without it, a Serf
 * agent would take a payload that starts with 0 for a leave intent. The recipient is named because
 * its address may have passed to another member.
 */
public final class DirectMessages {
  /** The first byte of every message. No Serf or catalog message starts with it. */
  private static final byte FIRST_BYTE = (byte) 0xC1;

  private static final Bytes ACCEPTED = Bytes.wrap(new byte[] {FIRST_BYTE, 1});
  private static final Bytes REFUSED = Bytes.wrap(new byte[] {FIRST_BYTE, 0});
  private static final Bytes MISADDRESSED = Bytes.wrap(new byte[] {FIRST_BYTE, 2});

  static final int PAYLOAD_BYTES_MAX = 1 << 20;
  private static final int QUEUED_BYTES_MAX = 8 << 20;

  /** The approximate heap size of a queued message and its future, apart from the payload. */
  private static final int ENTRY_BYTES = 256;

  private final SwimProtocol swim;
  private final SerfProtocol serf;
  private final Outbox out;

  /** The unfinished messages for each recipient. The first one is in flight. */
  private final Map<String, Queue<Command.Send>> queues = new HashMap<>();

  private int queuedBytes;

  DirectMessages(SwimProtocol swim, SerfProtocol serf, Outbox out) {
    this.swim = swim;
    this.serf = serf;
    this.out = out;
  }

  /** Throws {@link IllegalArgumentException} if a payload is too large. */
  public static void requirePayload(Bytes payload) {
    Arguments.require(
        payload.size() <= PAYLOAD_BYTES_MAX, "message size", payload.size(), "be at most 1 MiB");
  }

  // ---- sending ----

  void send(Command.Send message) {
    if (queuedBytes + bytes(message) > QUEUED_BYTES_MAX) {
      throw new IllegalStateException(
          (QUEUED_BYTES_MAX >> 20) + " MiB of messages are already waiting to be sent");
    }
    queuedBytes += bytes(message);
    Queue<Command.Send> queue =
        queues.computeIfAbsent(message.member(), member -> new ArrayDeque<>());
    queue.add(message);
    if (queue.size() == 1) {
      sendNext(message.member(), queue);
    }
  }

  private void sendNext(String name, Queue<Command.Send> queue) {
    Optional<Member> member = Members.find(serf.members(), name).filter(Members::isCurrent);
    while (member.isEmpty() && !queue.isEmpty()) {
      finish(queue.remove(), Optional.of("the cluster has no such member"));
    }
    if (queue.isEmpty()) {
      queues.remove(name);
      return;
    }
    Member to = member.orElseThrow();
    swim.requestUser(
        PeerAddress.of(to.address()),
        encode(queue.element()),
        (answer, now) -> onOutcome(name, queue, errorOf(answer)),
        (failure, now) -> onOutcome(name, queue, errorOf(failure, to)));
  }

  private static Optional<String> errorOf(Bytes answer) {
    if (answer.equals(MISADDRESSED)) {
      return Optional.of("its address has changed, and another member now has the old one");
    }
    return answer.equals(ACCEPTED)
        ? Optional.empty()
        : Optional.of("it has no message listener, or its listeners are too far behind");
  }

  /** memberlist never answers a user message. It closes the stream once it has read the message. */
  private static Optional<String> errorOf(StreamFailure failure, Member to) {
    boolean answers = to.tags().containsKey(CatalogProtocol.TAG);
    return failure.reason() == CloseReason.CLOSED_BY_PEER && !answers
        ? Optional.empty()
        : Optional.of(failure.text());
  }

  private void onOutcome(String name, Queue<Command.Send> queue, Optional<String> error) {
    finish(queue.remove(), error);
    sendNext(name, queue);
  }

  private void finish(Command.Send message, Optional<String> error) {
    queuedBytes -= bytes(message);
    out.event(
        new EngineEvent.Sent(
            message.token(),
            error.map(cause -> "could not send a message to " + message.member() + ": " + cause)));
  }

  private static int bytes(Command.Send message) {
    return ENTRY_BYTES + message.payload().size();
  }

  private Bytes encode(Command.Send message) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.write(FIRST_BYTE);
    for (String name : List.of(swim.local().name(), message.member())) {
      byte[] bytes = name.getBytes(UTF_8);
      body.write(bytes.length);
      body.writeBytes(bytes);
    }
    body.writeBytes(message.payload().toByteArray());
    return Bytes.wrap(body.toByteArray());
  }

  // ---- receiving ----

  /** Returns whether the body of a user message is meant for this class. */
  static boolean isMessage(Bytes body) {
    return !body.isEmpty() && (byte) body.at(0) == FIRST_BYTE;
  }

  /** Passes a message to the node's owner, unless it is malformed or for another member. */
  void onMessage(Bytes body, Optional<StreamId> stream) {
    ByteBuffer in = body.asByteBuffer().position(1);
    Optional<String> from = readName(in);
    Optional<String> recipient = readName(in);
    boolean isLocal = recipient.equals(Optional.of(swim.local().name()));
    if (from.isPresent() && isLocal && in.remaining() <= PAYLOAD_BYTES_MAX) {
      out.event(new EngineEvent.MessageReceived(from.get(), read(in, in.remaining()), stream));
    } else {
      Bytes answer = from.isPresent() && recipient.isPresent() && !isLocal ? MISADDRESSED : REFUSED;
      stream.ifPresent(open -> swim.replyToUser(open, answer));
    }
  }

  private static Optional<String> readName(ByteBuffer in) {
    int length = in.hasRemaining() ? Byte.toUnsignedInt(in.get()) : 0;
    return length <= in.remaining()
        ? Optional.of(read(in, length).utf8()).filter(Names::isValid)
        : Optional.empty();
  }

  private static Bytes read(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return Bytes.wrap(bytes);
  }

  void answer(Command.AnswerMessage answer) {
    swim.replyToUser(answer.stream(), answer.accepted() ? ACCEPTED : REFUSED);
  }
}
