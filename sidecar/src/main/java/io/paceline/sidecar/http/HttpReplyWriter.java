package io.paceline.sidecar.http;

import static io.netty.handler.codec.http.HttpVersion.HTTP_1_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.paceline.catalog.Bytes;
import io.paceline.http.internal.routing.HttpReply;

/**
 * Writes a non-streaming response within the {@link ResponseBudget}. Netty copies outgoing buffers,
 * so a large body is written one part at a time, as the socket accepts them. Confined to the
 * connection's event loop.
 */
final class HttpReplyWriter {
  static final int PART_BYTES = 32 << 10;

  private static final HttpReply NO_MEMORY =
      HttpReply.text(503, "too many large responses at once; try again");

  private final ChannelHandlerContext ctx;
  private final ResponseBudget budget;
  private final ByteBuf rest;
  private final ChannelPromise sent;

  private HttpReplyWriter(ChannelHandlerContext ctx, ResponseBudget budget, Bytes body) {
    this.ctx = ctx;
    this.budget = budget;
    this.rest = Unpooled.wrappedBuffer(body.asByteBuffer());
    this.sent = ctx.newPromise().addListener(_ -> budget.release(ctx.channel()));
  }

  /** Writes a response. The future completes once the last byte is written to the socket. */
  static ChannelFuture write(
      ChannelHandlerContext ctx, ResponseBudget budget, HttpReply reply, boolean keepAlive) {
    if (reply.body().size() <= PART_BYTES) {
      return writeSmall(ctx, budget, reply, keepAlive);
    }
    if (!budget.take(ctx.channel(), reply.body(), PART_BYTES)) {
      return writeSmall(ctx, budget, NO_MEMORY, keepAlive);
    }
    HttpResponse head =
        new DefaultHttpResponse(HTTP_1_1, HttpResponseStatus.valueOf(reply.status()));
    ctx.write(withHeaders(head, reply, keepAlive));
    HttpReplyWriter writer = new HttpReplyWriter(ctx, budget, reply.body());
    writer.writeParts();
    return writer.sent;
  }

  /**
   * Writes a small reply. The write nearly always completes immediately, in which case the memory
   * budget is not charged.
   */
  private static ChannelFuture writeSmall(
      ChannelHandlerContext ctx, ResponseBudget budget, HttpReply reply, boolean keepAlive) {
    HttpResponse response =
        new DefaultFullHttpResponse(
            HTTP_1_1,
            HttpResponseStatus.valueOf(reply.status()),
            Unpooled.wrappedBuffer(reply.body().asByteBuffer()));
    ChannelFuture sent = ctx.writeAndFlush(withHeaders(response, reply, keepAlive));
    if (!sent.isDone()) {
      if (budget.take(ctx.channel(), Bytes.EMPTY, reply.body().size())) {
        sent.addListener(_ -> budget.release(ctx.channel()));
      } else {
        ctx.close();
      }
    }
    return sent;
  }

  private static HttpResponse withHeaders(HttpResponse head, HttpReply reply, boolean keepAlive) {
    reply.headers().forEach((name, value) -> head.headers().set(name, value));
    HttpUtil.setContentLength(head, reply.body().size());
    HttpUtil.setKeepAlive(head, keepAlive);
    return head;
  }

  private void writeParts() {
    ChannelFuture written;
    do {
      ByteBuf part = rest.readRetainedSlice(Math.min(PART_BYTES, rest.readableBytes()));
      written =
          ctx.writeAndFlush(
              rest.isReadable() ? new DefaultHttpContent(part) : new DefaultLastHttpContent(part));
    } while (written.isSuccess() && rest.isReadable());

    written.addListener(
        done -> {
          if (!done.isSuccess()) {
            sent.setFailure(done.cause());
          } else if (rest.isReadable()) {
            budget.onProgress(ctx.channel());
            // Continue in a new task, because Netty ignores a flush from inside another flush.
            ctx.executor().execute(this::writeParts);
          } else {
            sent.setSuccess();
          }
        });
  }
}
