package io.paceline.gossip.internal.transport;

import static io.paceline.gossip.internal.wire.WireLimits.DATAGRAM_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;

/**
 * Receives every batch of datagrams into the same memory, so handlers must not retain a datagram.
 * NIO reads a whole batch before it calls the handlers, so the datagrams lie one after another.
 *
 * <p>A datagram's size is unknown until it is read. A pool would therefore hand out 64 kB for each,
 * and allocate and free a chunk for every second datagram of a batch. That would make a member
 * slowest when it has a backlog.
 */
final class ReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int PACKETS_PER_READ = 64;

  /** A batch ends once it is larger than this, so the largest datagram always fits behind it. */
  private static final int BATCH_BYTES = 64 << 10;

  ReceiveBuffer() {
    super(PACKETS_PER_READ);
  }

  @Override
  public ExtendedHandle newHandle() {
    ByteBuffer memory = ByteBuffer.allocateDirect(BATCH_BYTES + DATAGRAM_BYTES);
    ByteBuf buffer = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(memory));
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return DATAGRAM_BYTES;
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator unused) {
        return buffer.slice(totalBytesRead(), DATAGRAM_BYTES).clear();
      }

      @Override
      public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
        return totalBytesRead() <= BATCH_BYTES && super.continueReading(mayHaveMore);
      }
    };
  }
}
