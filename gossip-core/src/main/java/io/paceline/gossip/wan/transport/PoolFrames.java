package io.paceline.gossip.wan.transport;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.message.Message;
import io.paceline.gossip.message.Message.UserMessage;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.WireFormatException;
import io.paceline.gossip.wire.WireFormatException.Reason;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Seals the messages of one stream within a pool, like datagrams. Imported copies have no versions
 * (ADR 44), so a replayed or dropped update would not be corrected. Messages are therefore
 * numbered, from a random start so that those of another stream do not fit. Not thread-safe.
 */
final class PoolFrames {
  private final PacketCodec codec;
  private long sent = ThreadLocalRandom.current().nextLong();
  private OptionalLong expected = OptionalLong.empty();

  PoolFrames(PacketCodec codec) {
    this.codec = codec;
  }

  byte[] seal(Bytes message) {
    ByteBuffer body = ByteBuffer.allocate(message.size() + Long.BYTES);
    body.put(message.toByteArray()).putLong(sent++);
    return codec.encode(List.of(new UserMessage(Bytes.wrap(body.array()))), false);
  }

  Bytes unseal(byte[] frame) throws WireFormatException {
    List<Message> parts = codec.decode(frame, skipped -> {});
    if (parts.size() != 1
        || !(parts.get(0) instanceof UserMessage user)
        || user.body().size() < Long.BYTES) {
      throw new WireFormatException(
          Reason.MALFORMED, "a frame must hold one numbered user message");
    }
    byte[] body = user.body().toByteArray();
    int size = body.length - Long.BYTES;
    long number = ByteBuffer.wrap(body).getLong(size);
    if (number != expected.orElse(number)) {
      throw new WireFormatException(Reason.INVALID_VALUE, "a frame is out of sequence");
    }
    expected = OptionalLong.of(number + 1);
    return Bytes.wrap(Arrays.copyOf(body, size));
  }
}
