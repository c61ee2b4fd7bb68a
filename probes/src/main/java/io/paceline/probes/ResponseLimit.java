package io.paceline.probes;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;

/**
 * Fails the probe if the server sends more than {@value #BYTES_MAX} bytes. Codecs limit the size of
 * each message, but not the number of messages.
 */
final class ResponseLimit extends ChannelInboundHandlerAdapter {
  static final int BYTES_MAX = 64 << 10;

  private final String what;
  private long bytes;

  /**
   * @param what the parts of the response that the probe reads, such as {@code headers}
   */
  ResponseLimit(String what) {
    this.what = what;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    bytes += ((ByteBuf) message).readableBytes();
    context.fireChannelRead(message); // first, since these bytes may complete the response
    if (bytes > BYTES_MAX) {
      context.fireExceptionCaught(exceeded(what));
    }
  }

  static IOException exceeded(String what) {
    return new IOException("the response's " + what + " exceed " + BYTES_MAX + " bytes");
  }
}
