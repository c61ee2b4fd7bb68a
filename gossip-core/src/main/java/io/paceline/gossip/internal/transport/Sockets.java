package io.paceline.gossip.internal.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.server.ListenFailure;
import io.paceline.catalog.internal.server.SharedPort;
import io.paceline.common.ListenException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/**
 * A node's UDP and TCP listening sockets, which share a port number. They start out bound but not
 * yet reading.
 *
 * @param packets the UDP socket, whose pipeline is initially empty
 * @param server the TCP socket
 * @param address the address that both sockets are bound to
 */
record Sockets(Channel packets, Channel server, InetSocketAddress address) {
  private static final int RECEIVE_SOCKET_BYTES = 2 << 20;
  private static final int SEND_QUEUE_BYTES = 1 << 20;
  private static final int BACKLOG = 256;

  /** A pool of 128 kB chunks for outgoing datagrams. Netty's default would take at least 4 MB. */
  private static final ByteBufAllocator BUFFERS =
      new PooledByteBufAllocator(true, 0, 1, 8_192, 4, 0, 0, false);

  /**
   * Binds both sockets. If the port is 0, a port that is free for both UDP and TCP is chosen.
   *
   * @param onStream configures each accepted stream, on the stream loop
   * @throws BindException if a socket cannot be bound; in that case, neither socket stays bound
   */
  static Sockets bind(EventLoops loops, InetSocketAddress address, Consumer<Channel> onStream)
      throws BindException {
    return SharedPort.bind(address, candidate -> bindBoth(loops, candidate, onStream));
  }

  private static Sockets bindBoth(
      EventLoops loops, InetSocketAddress address, Consumer<Channel> onStream)
      throws BindException {
    Channel packets = await(bindPackets(loops, address), address, Transport.UDP);
    int port = ((InetSocketAddress) packets.localAddress()).getPort();
    InetSocketAddress bound = new InetSocketAddress(address.getAddress(), port);
    try {
      ChannelFuture server = loops.server(BACKLOG, onStream).bind(bound);
      await(server, bound, Transport.TCP).pipeline().addLast(new AcceptFailures());
      return new Sockets(packets, server.channel(), bound);
    } catch (BindException e) {
      packets.close().awaitUninterruptibly();
      throw e;
    }
  }

  @SuppressWarnings("deprecation") // the replacement, RECVBUF_ALLOCATOR, doesn't exist in Netty 4.1
  private static ChannelFuture bindPackets(EventLoops loops, InetSocketAddress address) {
    return new Bootstrap()
        .group(loops.engine())
        .channelFactory(loops::newDatagramChannel)
        // Don't read until the engine has started.
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.SO_RCVBUF, RECEIVE_SOCKET_BYTES) // the kernel may cap this size
        .option(ChannelOption.RCVBUF_ALLOCATOR, new ReceiveBuffer())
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
    throw ListenFailure.of(ListenException.Protocol.GOSSIP, transport, address, cause);
  }

  /**
   * Closes both sockets, releasing the port immediately instead of when the event loops shut down.
   */
  void close() {
    packets.close().awaitUninterruptibly();
    server.close().awaitUninterruptibly();
  }

  void read() {
    packets.config().setAutoRead(true);
    server.config().setAutoRead(true);
  }
}
