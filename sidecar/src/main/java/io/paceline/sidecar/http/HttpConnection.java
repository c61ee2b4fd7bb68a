package io.paceline.sidecar.http;

import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.paceline.gossip.netty.Faults;
import io.paceline.sidecar.http.RequestReader.Received;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection: reads a request, has it answered, writes the reply, reads the next. One
 * request at a time: while a reply is being made, or waits for a client that does not read, nothing
 * more is read from the socket. What came in the same read as an earlier request waits in a queue,
 * which one read of at most 64 KiB bounds. Used on the connection's event loop only.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  /** Asks a connection to close as soon as nothing is owed to its client. */
  static final Object DRAIN = new Object();

  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

  private final HttpHandler handler;
  private final RequestReader reader;
  private final ReadDeadline deadline;
  private final AtomicInteger streams; // of all connections
  private final Faults faults;

  private final Deque<Received> queue = new ArrayDeque<>();
  private boolean answering;
  private boolean paused; // until the client has read more of its replies
  private boolean closing; // after the reply that is being made
  private boolean over; // the last reply was written
  private @Nullable StreamWriter streaming;
  private @Nullable HttpCaller waiting;

  HttpConnection(
      HttpHandler handler,
      RequestReader reader,
      ReadDeadline deadline,
      AtomicInteger streams,
      Faults faults) {
    this.handler = handler;
    this.reader = reader;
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
      return; // the codec finds half a request in what was left
    }
    if (streaming != null) {
      ctx.close(); // after an answer that goes on there is no turn for another request
      return;
    }
    if (over && !reader.isInsideRequest()) {
      return;
    }
    Received received = reader.read(part);
    if (received != null) {
      received.rejection().ifPresent(why -> count(ctx, why, received.call()));
      queue.add(received);
      if (!answering && !paused) {
        answerNext(ctx);
      }
    } else if (over && !reader.isInsideRequest()) {
      ctx.close();
    } else if (part instanceof HttpRequest head && HttpUtil.is100ContinueExpected(head)) {
      ctx.writeAndFlush(new DefaultFullHttpResponse(HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  /** Without the query, which may hold a token. */
  private void count(ChannelHandlerContext ctx, Rejection why, HttpCall call) {
    faults.count(why.kind(), ctx.channel().remoteAddress(), call.method() + " " + call.path());
  }

  /** Goes on reading a request that is not whole yet. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (!answering && !paused) {
      ctx.read();
    }
    ctx.fireChannelReadComplete();
  }

  private void answerNext(ChannelHandlerContext ctx) {
    paused = !ctx.channel().isWritable();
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
    if (next.call().caller().awaitsDisconnect()) {
      waiting = next.call().caller();
      if (queue.isEmpty()) {
        ctx.read(); // NIO notices a closed connection only while it reads
      }
    }
    reply.whenComplete((made, failure) -> answered(ctx, made, failure, next));
  }

  /** At once if it can be: but not where more wait, each of which would stand on the one before. */
  private void answered(
      ChannelHandlerContext ctx,
      @Nullable HttpReply reply,
      @Nullable Throwable failure,
      Received asked) {
    if (ctx.executor().inEventLoop() && queue.isEmpty()) {
      finish(ctx, orFailed(reply, failure), asked);
    } else {
      ctx.executor().execute(() -> finish(ctx, orFailed(reply, failure), asked));
    }
  }

  private void finish(ChannelHandlerContext ctx, HttpReply reply, Received asked) {
    waiting = null;
    reader.release(asked.call());
    if (reply.stream().isPresent()) {
      stream(ctx, reply, reply.stream().get());
    } else {
      write(ctx, reply, asked.keepAlive() && !closing);
    }
  }

  /** A handler owes an answer to everything; one that fails itself is a bug. */
  private static HttpReply orFailed(@Nullable HttpReply reply, @Nullable Throwable failure) {
    if (reply != null) {
      return reply;
    }
    log.error("a request was not answered", failure);
    return HttpReply.text(500, "internal error");
  }

  private void write(ChannelHandlerContext ctx, HttpReply reply, boolean keepAlive) {
    answering = false;
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HTTP_1_1,
            HttpResponseStatus.valueOf(reply.status()),
            Unpooled.wrappedBuffer(reply.body().asByteBuffer()));
    reply.headers().forEach((name, value) -> response.headers().set(name, value));
    HttpUtil.setContentLength(response, reply.body().size());
    HttpUtil.setKeepAlive(response, keepAlive);
    if (keepAlive) {
      ctx.writeAndFlush(response);
      answerNext(ctx);
    } else {
      over = true;
      queue.clear();
      deadline.onReplyWritten(ctx);
      ctx.writeAndFlush(response).addListener(written -> closeAfterRequest(ctx));
    }
  }

  /**
   * A client that is still sending a rejected request would have its connection reset by a close,
   * and might never read the reply: what it sends is dropped for a moment.
   */
  private void closeAfterRequest(ChannelHandlerContext ctx) {
    if (reader.isInsideRequest()) {
      deadline.onRejected(ctx);
    } else {
      ctx.close();
    }
  }

  private void stream(ChannelHandlerContext ctx, HttpReply reply, HttpStream stream) {
    queue.clear();
    if (closing || !ctx.channel().isActive()) {
      stream.close();
      ctx.close();
    } else if (streams.incrementAndGet() > HttpLimits.STREAMS_MAX) {
      streams.decrementAndGet();
      stream.close();
      write(ctx, HttpReply.text(503, "too many open streams"), false);
    } else {
      streaming = StreamWriter.start(ctx, reply, stream);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (streaming != null) {
      streaming.writeOn();
    } else if (paused && ctx.channel().isWritable()) {
      answerNext(ctx);
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    reader.close();
    if (waiting != null) {
      waiting.disconnected();
    }
    if (streaming != null) {
      streaming.onGone();
      streams.decrementAndGet();
      streaming = null;
    }
    ctx.fireChannelInactive();
  }

  /** The server closes: at once if nothing is owed to the client, else after the answer. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event != DRAIN) {
      ctx.fireUserEventTriggered(event);
    } else if (streaming != null) {
      streaming.end();
    } else if (answering) {
      closing = true;
    } else {
      ctx.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof DecoderException && cause.getCause() != null) {
      // by class: a message may show what was sent, such as a token
      String reason = cause.getCause().getClass().getSimpleName();
      faults.count("connection closed: no TLS or HTTP", ctx.channel().remoteAddress(), reason);
    } else if (cause instanceof IOException || cause.getCause() instanceof IOException) {
      log.debug("{} closed: {}", ctx.channel().remoteAddress(), cause.getMessage());
    } else {
      faults.bug("HTTP connection", cause);
    }
    ctx.close();
  }
}
