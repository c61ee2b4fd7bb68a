package io.paceline.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.paceline.gossip.wire.WireLimits;
import java.nio.ByteBuffer;

/**
 * Receives all datagrams of an epoll socket into one buffer, so handlers must not keep a datagram.
 *
 * <p>A pool frees each chunk that becomes empty. With 60 nodes in a process, allocating those
 * chunks again took 15 % of the event loops' CPU time.
 */
final class ReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
  private static final int PACKETS_PER_READ = 64;

  private ReceiveBuffer() {
    super(PACKETS_PER_READ);
  }

  /**
   * NIO reads a whole batch before it calls the handlers, so it needs a buffer for each datagram.
   */
  static RecvByteBufAllocator of(EventLoops.Io io) {
    return io == EventLoops.Io.EPOLL
        ? new ReceiveBuffer()
        : new FixedRecvByteBufAllocator(WireLimits.DATAGRAM_BYTES)
            .maxMessagesPerRead(PACKETS_PER_READ);
  }

  @Override
  public ExtendedHandle newHandle() {
    ByteBuffer memory = ByteBuffer.allocateDirect(WireLimits.DATAGRAM_BYTES);
    ByteBuf buffer = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(memory));
    return new MaxMessageHandle() {
      @Override
      public int guess() {
        return buffer.capacity();
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator unused) {
        return buffer.clear();
      }
    };
  }
}
