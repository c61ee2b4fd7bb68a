package io.paceline.sidecar.http;

import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.paceline.common.internal.concurrent.LoggedTask;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpCaller;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.sidecar.http.RequestReader.Received;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one client connection, one request at a time. Reading is paused while a reply is pending
 * or the client is not consuming it. Pipelined requests are queued, but never more than fit in one
 * socket read or TLS record. Confined to the connection's event loop.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  /** The user event that tells a connection to close after any pending reply. */
  static final Object DRAIN = new Object();

  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);
  private static final RepeatFilter FAILURES = new RepeatFilter();

  /** The minimal state kept while a request awaits its response, which can take minutes. */
  private record Pending(int bodyBytes, boolean keepAlive, BooleanSupplier tokenIsCurrent) {}

  private final HttpHandler handler;
  private final RequestReader reader;
  private final ResponseBudget responses;
  private final ReadDeadline deadline;
  private final AtomicInteger streams; // shared by all connections
  private final Faults faults;

  private final Deque<Received> queue = new ArrayDeque<>();
  private boolean answering;
  private boolean paused; // true while waiting for the client to read a reply
  private boolean closing; // true if we should close after the pending reply
  private boolean over; // true once the final reply has been written
  private boolean mayBlock; // true if the pending reply is that of a blocking query
  private @Nullable StreamWriter streaming;
  private @Nullable HttpCaller waiting;

  HttpConnection(
      HttpHandler handler,
      RequestReader reader,
      ResponseBudget responses,
      ReadDeadline deadline,
      AtomicInteger streams,
      Faults faults) {
    this.handler = handler;
    this.reader = reader;
    this.responses = responses;
    this.deadline = deadline;
    this.streams = streams;
    this.faults = faults;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ctx.read();
    ctx.fireChannelActive();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
    if (!ctx.channel().isActive()) {
      // Ignore the partial request that the codec emits from leftover bytes when the channel
      // closes.
      return;
    }
    if (streaming != null) {
      ctx.close(); // no request can follow a streaming response
      return;
    }
    if (over && !reader.isInsideRequest()) {
      return;
    }
    Received received = reader.read(part);
    if (received != null) {
      received.rejection().ifPresent(cause -> count(ctx, cause, received.call()));
      queue.add(received);
      if (!answering && !paused) {
        answerNext(ctx);
      }
    } else if (over && !reader.isInsideRequest()) {
      ctx.close();
    } else if (!paused
        && part instanceof HttpRequest head
        && HttpUtil.is100ContinueExpected(head)) {
      ctx.writeAndFlush(new DefaultFullHttpResponse(HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  /** Counts a rejected request. Its query is not logged, because it may hold a token. */
  private void count(ChannelHandlerContext ctx, Rejection cause, HttpCall call) {
    if (cause == Rejection.BODY_WITHOUT_PERMISSION) {
      call.auditRefusal("lacks the register and operate permissions");
    } else {
      faults.count(cause.kind(), ctx.channel().remoteAddress(), call.toString());
    }
  }

  /** Continues reading an incomplete request. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (!answering && !paused) {
      ctx.read();
    }
    ctx.fireChannelReadComplete();
  }

  private void answerNext(ChannelHandlerContext ctx) {
    paused = !ctx.channel().isActive();
    Received next = paused ? null : queue.poll();
    if (next == null) {
      deadline.onReplyWritten(ctx);
      if (!paused) {
        ctx.read();
      }
      return;
    }
    answering = true;
    deadline.onRequestRead();
    CompletionStage<HttpReply> reply =
        next.rejection().isPresent()
            ? CompletableFuture.completedStage(next.rejection().get().reply())
            : handler.handle(next.call());
    HttpCaller caller = next.call().caller();
    waiting = caller;
    mayBlock = isBlockingQuery(next.call());
    if (caller.awaitsDisconnect()) {
      caller.releaseHeaders();
    }
    if (queue.isEmpty()) {
      // Keep reading, because NIO only detects a disconnect during a read.
      caller.whenAwaitsDisconnect(ctx::read);
    }
    Pending asked =
        new Pending(
            RequestReader.heapBytes(next.call().body()), next.keepAlive(), next.tokenIsCurrent());
    reply.whenComplete((made, failure) -> answered(ctx, made, failure, asked));
  }

  private static boolean isBlockingQuery(HttpCall call) {
    return call.isRead() && (call.has("index") || call.has("hash"));
  }

  /**
   * Sends the reply, synchronously if possible. If more requests are queued, the reply is deferred
   * to avoid recursion.
   */
  private void answered(
      ChannelHandlerContext ctx,
      @Nullable HttpReply reply,
      @Nullable Throwable failure,
      Pending asked) {
    if (ctx.executor().inEventLoop() && queue.isEmpty()) {
      finish(ctx, orFailed(reply, failure), asked);
    } else {
      ctx.executor().execute(() -> finish(ctx, orFailed(reply, failure), asked));
    }
  }

  private void finish(ChannelHandlerContext ctx, HttpReply reply, Pending asked) {
    waiting = null;
    reader.release(asked.bodyBytes());
    if (reply.stream().isPresent()) {
      stream(ctx, reply, reply.stream().get(), asked);
    } else {
      write(ctx, reply, asked.keepAlive() && !closing);
    }
  }

  /**
   * Returns the reply, or an error response if the handler failed. Handlers must turn every error
   * into a reply, so a failure here is a bug.
   */
  private static HttpReply orFailed(@Nullable HttpReply reply, @Nullable Throwable failure) {
    if (reply != null) {
      return reply;
    }
    if (failure == null || FAILURES.isNew(failure, System.nanoTime())) {
      log.error("could not respond to a request; please report this internal error", failure);
    }
    return HttpReply.text(500, "internal error");
  }

  private void write(ChannelHandlerContext ctx, HttpReply reply, boolean keepAlive) {
    answering = false;
    ChannelFuture sent = HttpReplyWriter.write(ctx, responses, reply, keepAlive);
    if (keepAlive && sent.isSuccess()) {
      answerNext(ctx);
    } else if (keepAlive) {
      paused = true;
      deadline.onReplyWritten(ctx);
      sent.addListener(done -> resume(ctx, done.isSuccess()));
    } else {
      over = true;
      queue.clear();
      deadline.onReplyWritten(ctx);
      sent.addListener(_ -> closeAfterRequest(ctx));
    }
  }

  private void resume(ChannelHandlerContext ctx, boolean sent) {
    if (sent) {
      // Continue in a new task, because Netty ignores a flush from inside another flush.
      ctx.executor().execute(() -> answerNext(ctx));
    } else {
      ctx.close();
    }
  }

  /**
   * Discards input briefly before closing. Closing while the client is still sending a rejected
   * request would reset the connection, and the client might never read the reply.
   */
  private void closeAfterRequest(ChannelHandlerContext ctx) {
    if (reader.isInsideRequest()) {
      deadline.onRejected(ctx);
    } else {
      ctx.close();
    }
  }

  private void stream(
      ChannelHandlerContext ctx, HttpReply reply, HttpStream stream, Pending asked) {
    queue.clear();
    if (closing || !ctx.channel().isActive()) {
      stream.close();
      ctx.close();
    } else if (streams.incrementAndGet() > HttpLimits.MAX_STREAMS) {
      streams.decrementAndGet();
      stream.close();
      write(
          ctx,
          HttpReply.text(503, "too many open streams; the limit is " + HttpLimits.MAX_STREAMS),
          false);
    } else {
      streaming = StreamWriter.start(ctx, responses, reply, stream);
      closeWhenRevoked(ctx, asked.tokenIsCurrent());
    }
  }

  /** Closes a stream when its token is revoked. Otherwise it could stay open indefinitely. */
  private void closeWhenRevoked(ChannelHandlerContext ctx, BooleanSupplier tokenIsCurrent) {
    Runnable check =
        () -> {
          if (!tokenIsCurrent.getAsBoolean()) {
            faults.count(
                "stream closed: token revoked",
                ctx.channel().remoteAddress(),
                "its line was removed or changed");
            ctx.close();
          }
        };
    Future<?> checks =
        ctx.executor().scheduleWithFixedDelay(LoggedTask.of(check), 1, 1, TimeUnit.SECONDS);
    ctx.channel().closeFuture().addListener(_ -> checks.cancel(false));
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (streaming != null) {
      streaming.writeMore();
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    reader.close();
    responses.release(ctx.channel());
    if (waiting != null) {
      waiting.disconnected();
    }
    if (streaming != null) {
      streaming.onDisconnected();
      streams.decrementAndGet();
      streaming = null;
    }
    ctx.fireChannelInactive();
  }

  /**
   * On server shutdown, closes the connection after any pending reply. A blocking query is not
   * waited for, because it would only delay the next process, and its client reconnects anyway.
   * Neither is a request that lingers, which has already taken effect.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event != DRAIN) {
      ctx.fireUserEventTriggered(event);
    } else if (streaming != null) {
      streaming.end();
    } else if (answering && !mayBlock && (waiting == null || !waiting.isLingering())) {
      closing = true;
    } else {
      ctx.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof DecoderException && cause.getCause() != null) {
      // Only the class is logged, because the message may contain request data, such as a token.
      String reason = cause.getCause().getClass().getSimpleName();
      faults.count(
          "connection closed: TLS or HTTP error",
          ctx.channel().remoteAddress(),
          reason,
          "check that the client uses the right scheme, and trusts the certificate");
    } else if (cause instanceof IOException || cause.getCause() instanceof IOException) {
      log.debug("{} closed: {}", DisplayText.of(ctx.channel().remoteAddress()), cause.getMessage());
    } else {
      faults.bug("HTTP connection", cause);
    }
    ctx.close();
  }
}
