package io.paceline.probes.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;

/**
 * Fails the probe if the server sends more than {@value #MAX_BYTES} bytes. Codecs limit the size of
 * each message, but not the number of messages.
 */
final class ResponseLimit extends ChannelInboundHandlerAdapter {
  static final int MAX_BYTES = 64 << 10;

  private final String what;
  private long bytes;

  /**
   * Creates a handler that enforces the limit.
   *
   * @param what describes the data being read, such as {@code headers}, for the error message
   */
  ResponseLimit(String what) {
    this.what = what;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    bytes += ((ByteBuf) message).readableBytes();
    // Forward the bytes before checking the limit, because they may complete the response.
    context.fireChannelRead(message);
    if (bytes > MAX_BYTES) {
      context.fireExceptionCaught(exceeded(what));
    }
  }

  static IOException exceeded(String what) {
    return new IOException("the response's " + what + " exceed " + MAX_BYTES + " bytes");
  }
}
