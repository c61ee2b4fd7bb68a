package io.paceline.gossip.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.paceline.catalog.Transport;
import io.paceline.catalog.server.ListenException;
import io.paceline.gossip.wire.WireLimits;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The two listening sockets of a node, UDP and TCP on the same port, bound but not reading yet.
 *
 * @param packets the UDP socket, whose pipeline is still empty
 * @param server the TCP socket
 * @param address the address that both sockets are bound to
 */
record Sockets(Channel packets, Channel server, InetSocketAddress address) {
  private static final int RECEIVE_SOCKET_BYTES = 2 << 20;
  private static final int SEND_QUEUE_BYTES = 1 << 20;
  private static final int BACKLOG = 256;

  /**
   * A pool with chunks of 128 kB, each enough for two datagrams of any size. Netty's default pool
   * starts at 4 MB.
   */
  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(true, 0, 1, 8_192, 4, 0, 0, false);

  /** How many free UDP ports are tried if the TCP port of the same number is taken. */
  private static final int ATTEMPTS = 32;

  /**
   * Binds both sockets. If the port is 0, a port that is free for both UDP and TCP is chosen.
   *
   * @param onStream configures each accepted stream, on the stream loop
   * @throws BindException if a socket cannot be bound; in that case, neither socket stays bound
   */
  static Sockets bind(EventLoops loops, InetSocketAddress address, Consumer<Channel> onStream)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      Channel packets = await(bindPackets(loops, address), address, Transport.UDP);
      int port = ((InetSocketAddress) packets.localAddress()).getPort();
      InetSocketAddress bound = new InetSocketAddress(address.getAddress(), port);
      try {
        ChannelFuture server = loops.server(loops.engine(), BACKLOG, onStream).bind(bound);
        return new Sockets(packets, await(server, bound, Transport.TCP), bound);
      } catch (BindException e) {
        packets.close().awaitUninterruptibly();
        if (address.getPort() != 0 || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @SuppressWarnings("deprecation") // RECVBUF_ALLOCATOR is its new name, which Netty 4.1 lacks
  private static ChannelFuture bindPackets(EventLoops loops, InetSocketAddress address) {
    return new Bootstrap()
        .group(loops.engine())
        .channel(loops.datagramChannel())
        .option(ChannelOption.AUTO_READ, false) // until the engine has started
        .option(ChannelOption.SO_RCVBUF, RECEIVE_SOCKET_BYTES) // the kernel may cap it
        .option(ChannelOption.RCVBUF_ALLOCATOR, ReceiveBuffer.of(loops.io()))
        .option(ChannelOption.ALLOCATOR, BUFFERS)
        .option(
            ChannelOption.WRITE_BUFFER_WATER_MARK,
            new WriteBufferWaterMark(SEND_QUEUE_BYTES / 2, SEND_QUEUE_BYTES))
        .handler(new ChannelInboundHandlerAdapter())
        .bind(address);
  }

  private static Channel await(
      ChannelFuture binding, InetSocketAddress address, Transport transport) throws BindException {
    binding.awaitUninterruptibly();
    Throwable cause = binding.cause();
    if (cause == null) {
      return binding.channel();
    }
    throw new ListenException(ListenException.Protocol.GOSSIP, transport, address, cause);
  }

  /** Releases the port immediately; shutting down the loops would release it only later. */
  void close() {
    packets.close().awaitUninterruptibly();
    server.close().awaitUninterruptibly();
  }

  void read() {
    packets.config().setAutoRead(true);
    server.config().setAutoRead(true);
  }

  /**
   * Receives all datagrams of an epoll socket into one buffer, so handlers must not keep a
   * datagram.
   *
   * <p>A pool frees each chunk that becomes empty. With 60 nodes in a process, allocating those
   * chunks again took 15 % of the event loops' CPU time.
   */
  private static final class ReceiveBuffer extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int PACKETS_PER_READ = 64;

    private ReceiveBuffer() {
      super(PACKETS_PER_READ);
    }

    /**
     * Returns the allocator for a transport. NIO reads a whole batch before it calls the handlers,
     * so it needs a buffer for each datagram.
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
}
