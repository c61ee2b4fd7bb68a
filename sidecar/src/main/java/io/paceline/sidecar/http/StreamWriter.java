package io.paceline.sidecar.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.paceline.catalog.Bytes;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;

/**
 * Writes a streaming response in chunks (RFC 9112 section 7.1) while the socket is writable. The
 * rest stays in the {@link HttpStream}. The connection closes when the stream ends. Used on the
 * connection's event loop only.
 */
final class StreamWriter {
  private final ChannelHandlerContext ctx;
  private final ResponseBudget budget;
  private final HttpStream stream;
  private boolean writing;
  private boolean over;

  private StreamWriter(ChannelHandlerContext ctx, ResponseBudget budget, HttpStream stream) {
    this.ctx = ctx;
    this.budget = budget;
    this.stream = stream;
  }

  /** Sends the headers and any buffered parts. */
  static StreamWriter start(
      ChannelHandlerContext ctx, ResponseBudget budget, HttpReply reply, HttpStream stream) {
    HttpResponse head =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(reply.status()));
    reply.headers().forEach((name, value) -> head.headers().set(name, value));
    HttpUtil.setTransferEncodingChunked(head, true);
    head.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    ctx.writeAndFlush(head);
    StreamWriter writer = new StreamWriter(ctx, budget, stream);
    stream.onOffered(() -> ctx.executor().execute(writer::writeMore));
    writer.writeMore();
    // Keep reading so that we notice if the client disconnects.
    ctx.read();
    return writer;
  }

  /**
   * Writes until the socket is full or the stream is empty. A write can trigger a writability event
   * in the middle of a chunk; that event is handled after the chunk.
   */
  void writeMore() {
    if (writing || over) {
      return;
    }
    writing = true;
    if (ctx.channel().isWritable()) {
      budget.release(ctx.channel());
    }
    do {
      writeParts();
      ctx.flush();
    } while (ctx.channel().isWritable() && !stream.isDrained());
    writing = false;
    if (ctx.channel().isActive() && !ctx.channel().isWritable() && !chargeBacklog()) {
      onDisconnected();
      ctx.close();
    } else if (stream.isOver()) {
      end();
    }
  }

  /**
   * Charges the stream's full buffer capacity to the budget, because the producer keeps filling the
   * buffer while the socket is not writable.
   */
  private boolean chargeBacklog() {
    long bytes = ctx.channel().bytesBeforeWritable() + HttpStream.MAX_BYTES;
    return budget.take(ctx.channel(), Bytes.EMPTY, bytes);
  }

  private void writeParts() {
    Bytes part = ctx.channel().isWritable() ? stream.poll() : null;
    while (part != null) {
      ctx.write(new DefaultHttpContent(Unpooled.wrappedBuffer(part.asByteBuffer())));
      part = ctx.channel().isWritable() ? stream.poll() : null;
    }
  }

  /**
   * Ends the response. If the stream is complete, sends the final chunk so that the client can
   * distinguish a normal end from a dropped connection.
   */
  void end() {
    if (stream.isIncomplete()) {
      onDisconnected();
      ctx.close();
      return;
    }
    over = true;
    stream.close();
    ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
  }

  void onDisconnected() {
    over = true;
    stream.close();
  }
}
