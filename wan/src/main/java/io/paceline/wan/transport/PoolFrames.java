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
 * Seals the messages of one stream within a pool, like datagrams. Each side first sends a random
 * challenge. Every sealed frame then carries both challenges and a sequence number, so it is valid
 * only for one stream, one direction and one position. A recorded packet therefore cannot
 * authenticate a connection. Updates cannot be replayed or dropped either, which matters because
 * the protocol would not repair that (rule X3). Not thread-safe.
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

  /** The first frame to send. */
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
   * Returns whether the peer's challenge has arrived, so that frames can be sealed and unsealed.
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
