package io.paceline.wan.transport;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Message.UserMessage;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireFormatException.Reason;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Seals the messages on a stream between pool members in the same way as gossip datagrams. Each
 * side first sends a random challenge. Every sealed frame then carries both challenges and a
 * sequence number, which bind it to one stream, direction and position. An attacker therefore
 * cannot authenticate with a captured packet, or replay or drop updates. This matters because the
 * protocol cannot recover from a replayed or missing update (rule X3). Not thread-safe.
 */
final class PoolFrames {
  private static final int TRAILER_BYTES = 3 * Long.BYTES;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final PacketCodec codec;
  private final long challenge = RANDOM.nextLong();
  private OptionalLong peerChallenge = OptionalLong.empty();
  private long sent;
  private long received;

  PoolFrames(PacketCodec codec) {
    this.codec = codec;
  }

  /** Returns this side's challenge, which must be sent as the first frame. */
  byte[] challenge() {
    return ByteBuffer.allocate(Long.BYTES).putLong(challenge).array();
  }

  /** Handles the peer's first frame, which contains its challenge. */
  void onChallenge(byte[] frame) throws WireFormatException {
    // Reject our own challenge, which would let the peer reflect our frames back to us.
    if (frame.length != Long.BYTES || Arrays.equals(frame, challenge())) {
      throw new WireFormatException(Reason.MALFORMED, "the first frame must be a challenge");
    }
    peerChallenge = OptionalLong.of(ByteBuffer.wrap(frame).getLong());
  }

  /**
   * Returns whether the peer's challenge has arrived. Frames cannot be sealed or unsealed until
   * then.
   */
  boolean isReady() {
    return peerChallenge.isPresent();
  }

  byte[] seal(Bytes message) {
    ByteBuffer body =
        ByteBuffer.allocate(message.size() + TRAILER_BYTES).put(message.toByteArray());
    body.putLong(challenge).putLong(peerChallenge.orElseThrow()).putLong(sent++);
    return codec.encode(List.of(new UserMessage(Bytes.wrap(body.array()))), false);
  }

  Bytes unseal(byte[] frame) throws WireFormatException {
    List<Message> parts = codec.decode(frame, skipped -> {});
    if (parts.size() != 1
        || !(parts.get(0) instanceof UserMessage user)
        || user.body().size() < TRAILER_BYTES) {
      throw new WireFormatException(
          Reason.MALFORMED, "a frame must hold one numbered user message");
    }
    byte[] body = user.body().toByteArray();
    int size = body.length - TRAILER_BYTES;
    ByteBuffer trailer = ByteBuffer.wrap(body, size, TRAILER_BYTES);
    if (trailer.getLong() != peerChallenge.orElseThrow() || trailer.getLong() != challenge) {
      throw new WireFormatException(Reason.INVALID_VALUE, "a frame does not answer the challenge");
    }
    if (trailer.getLong() != received) {
      throw new WireFormatException(Reason.INVALID_VALUE, "a frame is out of sequence");
    }
    received++;
    return Bytes.wrap(Arrays.copyOf(body, size));
  }
}
