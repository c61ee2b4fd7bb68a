package io.paceline.dns.internal.server;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.paceline.catalog.internal.footprint.HeapSize;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.common.internal.ratelimit.ConnectionSlots;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.LinkageErrors;
import io.paceline.dns.internal.query.DnsCounters;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distributes accepted connections across the event loops in round-robin order, subject to the
 * {@link ConnectionSlots} limits. Confined to one event loop. Netty's acceptor is not used because
 * it requires an event loop group, and shutting down a group starts a global thread that outlives
 * the server.
 */
@ChannelHandler.Sharable // reused across bind attempts
final class TcpAcceptor extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(TcpAcceptor.class);

  private static final WriteBufferWaterMark UNREAD_RESPONSES =
      new WriteBufferWaterMark(32 * 1024, 128 * 1024);

  private final FairBudget<InetAddress> backlogs;
  private final RepeatFilter acceptFailures = new RepeatFilter();

  private final List<ServerLoop> loops;
  private final DnsLimits limits;
  private final DnsCounters counters;
  private final ConnectionSlots slots;

  private int next;

  TcpAcceptor(List<ServerLoop> loops, DnsLimits limits, DnsCounters counters, HeapBudget heap) {
    this.loops = loops;
    this.limits = limits;
    this.counters = counters;
    this.backlogs = new FairBudget<>(heap.open(HeapShare.DNS_BACKLOGS));
    long maxBytes = (long) limits.maxConnections() * HeapSize.DNS_CONNECTION;
    this.slots =
        ConnectionSlots.withLimitPerAddress(
            heap.open(HeapShare.DNS_CONNECTIONS, maxBytes),
            HeapSize.DNS_CONNECTION,
            limits.maxConnections() / 4);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    SocketChannel channel = (SocketChannel) message;
    InetSocketAddress client = channel.remoteAddress();
    if (client == null) { // already disconnected
      reject(channel);
      return;
    }
    InetAddress address = client.getAddress();
    ServerLoop loop = loops.get(next);
    next = (next + 1) % loops.size();
    var connection = new TcpConnection(loop, channel, address, limits, counters, backlogs);
    if (!slots.take(address, connection)) {
      if (counters.mayLogConnectionLimit("busy connections", System.nanoTime())) {
        log.warn(
            "too many DNS connections, and none is idle; rejected a connection from {}; look for a client that floods the server",
            DisplayText.of(address));
      }
      reject(channel);
      return;
    }
    counters.connections.increment();
    channel.closeFuture().addListener(_ -> slots.release(connection));
    channel.pipeline().addLast(connection);
    serve(channel, loop, ctx.alloc());
  }

  private void reject(Channel channel) {
    counters.connectionsRejected.increment();
    channel.unsafe().closeForcibly();
  }

  private static void serve(SocketChannel channel, ServerLoop loop, ByteBufAllocator allocator) {
    // None of these reaches the socket, because setsockopt fails on macOS if the client has already
    // reset the connection. Netty sets TCP_NODELAY itself, and ignores that error.
    channel.config().setAllocator(allocator);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    channel.config().setWriteBufferWaterMark(UNREAD_RESPONSES);

    // Close the channel if registration fails, because an event loop only closes registered
    // channels on shutdown.
    loop.executor()
        .register(loop.track(channel))
        .addListener(
            done -> {
              if (!done.isSuccess()) {
                channel.unsafe().closeForcibly();
                Futures.logFailure(CompletableFuture.failedStage(done.cause()));
              }
            });
  }

  /** Stops accepting for a second. The loop would otherwise spin when file descriptors run out. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Channel channel = ctx.channel();
    if (LinkageErrors.report(cause).isEmpty() && acceptFailures.isNew(System.nanoTime())) {
      log.warn(
          "could not accept a connection on {}; retrying every second; check the limit on open files (ulimit -n): {}",
          DisplayText.of(channel.localAddress()),
          cause.toString());
    }
    channel.config().setAutoRead(false);
    ctx.executor().schedule(() -> channel.config().setAutoRead(true), 1, SECONDS);
  }
}
