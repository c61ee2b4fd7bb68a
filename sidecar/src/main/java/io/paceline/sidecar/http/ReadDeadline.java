package io.paceline.sidecar.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.paceline.common.internal.concurrent.LoggedTask;
import io.paceline.common.internal.ratelimit.ConnectionSlots;
import io.paceline.gossip.internal.transport.Faults;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection that takes too long to send a request or stays idle too long between
 * requests. While either timeout is running, the connection may be evicted to make room for a new
 * one. This handler precedes the codec so that it sees raw bytes. Confined to the connection's
 * event loop, except for the idle check used by metrics.
 */
final class ReadDeadline extends ChannelInboundHandlerAdapter
    implements ConnectionSlots.Connection {
  private final Channel channel;
  private final Duration request;
  private final Duration idle;
  private final Faults faults;

  private boolean insideRequest;
  private boolean rejected;
  private volatile long armedNanos;
  private volatile @Nullable Future<?> deadline;

  ReadDeadline(Channel channel, Duration request, Duration idle, Faults faults) {
    this.channel = channel;
    this.request = request;
    this.idle = idle;
    this.faults = faults;
  }

  @Override
  public OptionalLong idleSinceNanos() {
    return deadline == null ? OptionalLong.empty() : OptionalLong.of(armedNanos);
  }

  @Override
  public void evict() {
    faults.count(
        "idle connection closed: too many connections",
        channel.remoteAddress(),
        "",
        "look for a client that does not close its connections");
    channel.close();
  }

  /** Starts the first request's timeout as soon as the connection opens. */
  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    arm(ctx, request);
    ctx.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    if (!insideRequest) {
      insideRequest = true;
      arm(ctx, request);
    }
    ctx.fireChannelRead(bytes);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    disarm();
    ctx.fireChannelInactive();
  }

  /** Stops the timeout, so that time spent in the handler does not count against the client. */
  void onRequestRead() {
    disarm();
  }

  /** Starts the idle timeout. Part of the next request may already have arrived. */
  void onReplyWritten(ChannelHandlerContext ctx) {
    insideRequest = false;
    arm(ctx, idle);
  }

  /**
   * Starts a short linger timeout, so that a client that is still sending a rejected request has
   * time to read the response.
   */
  void onRejected(ChannelHandlerContext ctx) {
    rejected = true;
    insideRequest = true;
    arm(ctx, HttpLimits.LINGER);
  }

  private void arm(ChannelHandlerContext ctx, Duration after) {
    disarm();
    armedNanos = System.nanoTime();
    deadline =
        ctx.executor()
            .schedule(LoggedTask.of(() -> close(ctx)), after.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void close(ChannelHandlerContext ctx) {
    if (insideRequest && !rejected) {
      faults.count(
          "connection closed: its request took too long",
          ctx.channel().remoteAddress(),
          "",
          "check whether that client hangs");
    }
    ctx.close();
  }

  private void disarm() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }
}
