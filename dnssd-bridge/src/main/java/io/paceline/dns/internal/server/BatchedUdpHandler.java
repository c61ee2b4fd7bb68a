package io.paceline.dns.internal.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.UnixChannel;
import io.paceline.dns.internal.query.QueryOutcome;
import io.paceline.dns.internal.query.QueryOutcome.Answered;
import io.paceline.dns.internal.query.QueryOutcome.Deferred;
import io.paceline.dns.internal.wire.WireBuffer;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Answers datagrams in batches, using one system call to receive the queries and one to send the
 * responses. A Netty channel binds, configures and closes the socket, but datagrams are read
 * through a duplicate of its file descriptor. Confined to the channel's event loop. Requires Netty
 * 4.2.
 */
final class BatchedUdpHandler extends UdpHandler {
  /** The maximum number of batches to process before yielding to the event loop's other sockets. */
  private static final int BATCHES_MAX = 8;

  private final DatagramBatch batch;
  private @Nullable Reader reader;

  /** Creates a handler that uses its event loop's batch. */
  BatchedUdpHandler(ServerLoop loop, DatagramBatch batch) {
    super(loop);
    this.batch = batch;
  }

  /** Starts reading once the channel is bound. */
  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    LinuxCalls.requestShortTimeSlices();
    int fd = LinuxCalls.dup(((UnixChannel) ctx.channel()).fd().intValue());
    if (fd < 0) {
      // Out of file descriptors, so fall back to reading with Netty.
      ctx.channel().config().setAutoRead(true);
      return;
    }
    Reader opened = new Reader(ctx, new FileDescriptor(fd));
    reader = opened;
    ((IoEventLoop) ctx.channel().eventLoop())
        .register(opened)
        .addListener(done -> opened.listen((IoRegistration) done.get()));
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws IOException {
    if (reader != null) {
      reader.close();
    }
  }

  /** Called by the event loop when the socket is readable. */
  private final class Reader implements EpollIoHandle {
    private final ChannelHandlerContext ctx;
    private final FileDescriptor fd;
    private @Nullable IoRegistration registration;

    private Reader(ChannelHandlerContext ctx, FileDescriptor fd) {
      this.ctx = ctx;
      this.fd = fd;
    }

    private void listen(IoRegistration registered) {
      registration = registered;
      registered.submit(EpollIoOps.EPOLLIN);
    }

    @Override
    public FileDescriptor fd() {
      return fd;
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
      int received = BATCH;
      for (int i = 0; i < BATCHES_MAX && received == BATCH; i++) {
        received = batch.receive(fd.intValue());
        respond(received);
        batch.send(fd.intValue());
      }
    }

    private void respond(int received) {
      long now = System.currentTimeMillis();
      for (int i = 0; i < received; i++) {
        try {
          respond(i, now);
        } catch (RuntimeException e) { // continue with the rest of the batch
          exceptionCaught(ctx, e);
        }
      }
    }

    private void respond(int i, long now) {
      if (batch.senderPort(i) == 0) {
        // Drop the query. No real client can use port 0, so the source must be spoofed.
        return;
      }
      QueryOutcome outcome =
          loop.respond(batch.memory(), batch.queryAt(i), batch.queryBytes(i), batch.sender(i), now);
      if (outcome instanceof Answered answered) {
        WireBuffer response = answered.response();
        if (batch.hasRoomFor(response)) {
          batch.respond(i, response);
        } else {
          send(ctx, response.toByteBuf(ctx.alloc()), senderOf(i));
        }
      } else if (outcome instanceof Deferred deferred) {
        InetSocketAddress sender = senderOf(i);
        loop.complete(deferred, ctx.alloc(), response -> send(ctx, response, sender));
      }
    }

    private InetSocketAddress senderOf(int i) {
      return new InetSocketAddress(batch.sender(i), batch.senderPort(i));
    }

    /** Called when the channel closes or the event loop shuts down. */
    @Override
    public void close() throws IOException {
      if (registration != null) {
        registration.cancel();
      }
      fd.close();
    }
  }
}
