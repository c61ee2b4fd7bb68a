package io.paceline.sidecar.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.paceline.gossip.internal.transport.Faults;

/**
 * Closes a connection whose request headers exceed the memory budget. It sits before the codec,
 * which only reports headers once they are complete.
 */
final class HeaderSizeLimiter extends ChannelInboundHandlerAdapter {
  private final RequestReader reader;
  private final Faults faults;

  HeaderSizeLimiter(RequestReader reader, Faults faults) {
    this.reader = reader;
    this.faults = faults;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    int bytes = ((ByteBuf) message).readableBytes();
    ctx.fireChannelRead(message);
    if (ctx.channel().isActive() && !reader.chargeHeads(bytes)) {
      faults.count(
          "connection closed: too little memory",
          ctx.channel().remoteAddress(),
          "",
          "look for a client that sends many large headers, or raise the heap size");
      ctx.close();
    }
  }
}
