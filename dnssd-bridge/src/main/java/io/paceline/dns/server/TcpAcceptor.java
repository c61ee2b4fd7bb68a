package io.paceline.dns.server;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.Future;
import io.paceline.collect.Multiset;
import io.paceline.concurrent.Futures;
import io.paceline.dns.config.ClientLimits;
import io.paceline.dns.query.DnsCounters;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands accepted connections to the event loops in turn, and closes those beyond a limit at once.
 * Owned by one event loop. It replaces Netty's own acceptor, which only works with a group of
 * loops; such a group's shutdown starts a global thread that outlives the server.
 */
@ChannelHandler.Sharable // each attempt to find a free port adds it to a new socket
final class TcpAcceptor extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(TcpAcceptor.class);

  private static final WriteBufferWaterMark UNREAD_RESPONSES =
      new WriteBufferWaterMark(32 * 1024, 128 * 1024);
  private static final int RECEIVE_BUFFER_BYTES = 64 * 1024;

  private final List<ServerLoop> loops;
  private final ClientLimits settings;
  private final DnsCounters counters;
  private final @Nullable TlsHandshakes tls;
  private int next;

  /** The client addresses of the open connections. Guarded by this: any loop may close one. */
  private Multiset<ByteBuffer> open = Multiset.empty();

  TcpAcceptor(
      List<ServerLoop> loops,
      ClientLimits settings,
      DnsCounters counters,
      @Nullable TlsHandshakes tls) {
    this.loops = loops;
    this.settings = settings;
    this.counters = counters;
    this.tls = tls;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    SocketChannel channel = (SocketChannel) message;
    InetAddress address =
        channel.remoteAddress() == null ? null : channel.remoteAddress().getAddress();
    if (address == null || !acquire(address)) {
      counters.connectionsRejected.increment();
      channel.unsafe().closeForcibly();
      return;
    }
    counters.connections.increment();
    channel.closeFuture().addListener(closed -> release(address));
    long waitNanos = tls == null ? 0 : tls.reserve(ctx.executor().ticker().nanoTime());
    if (waitNanos == 0) {
      serve(channel, address, ctx.alloc());
    } else {
      // The connection keeps its slot even if the client closes it, so the slots bound the queue.
      closeOnFailure(
          channel,
          ctx.executor()
              .schedule(() -> serve(channel, address, ctx.alloc()), waitNanos, NANOSECONDS));
    }
  }

  /** Takes a connection slot; false if a limit is reached. */
  private synchronized boolean acquire(InetAddress client) {
    ByteBuffer key = ByteBuffer.wrap(client.getAddress());
    if (open.size() >= settings.connectionsMax()
        || open.count(key) >= settings.connectionsPerAddressMax()) {
      return false;
    }
    open = open.plus(key, 1);
    return true;
  }

  private synchronized void release(InetAddress client) {
    open = open.plus(ByteBuffer.wrap(client.getAddress()), -1);
  }

  private void serve(SocketChannel channel, InetAddress address, ByteBufAllocator allocator) {
    ServerLoop loop = loops.get(next);
    next = (next + 1) % loops.size();
    channel.config().setAllocator(allocator);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    channel.config().setOption(ChannelOption.TCP_NODELAY, true);
    channel.config().setOption(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
    channel.config().setWriteBufferWaterMark(UNREAD_RESPONSES);
    channel.pipeline().addLast(new TcpConnection(loop, address, settings, counters));
    if (tls != null) {
      tls.secure(channel, address);
    }
    closeOnFailure(channel, loop.executor().register(channel));
  }

  /** An event loop that shuts down closes only the channels that are registered with it. */
  private static void closeOnFailure(Channel channel, Future<?> step) {
    step.addListener(
        done -> {
          if (!done.isSuccess()) {
            channel.unsafe().closeForcibly();
            Futures.logFailure(CompletableFuture.failedStage(done.cause()));
          }
        });
  }

  /** Without a free file descriptor the socket stays ready, so the loop would spin and log. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Channel channel = ctx.channel();
    log.warn(
        "could not accept a connection on {}; retrying in 1 s: {}",
        channel.localAddress(),
        cause.toString());
    channel.config().setAutoRead(false);
    ctx.executor().schedule(() -> channel.config().setAutoRead(true), 1, SECONDS);
  }
}
