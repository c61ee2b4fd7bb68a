package io.paceline.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.paceline.gossip.transport.Faults;

/**
 * Closes a connection whose large head does not fit into the memory for requests. It precedes the
 * codec, which reports a head only when that is complete.
 */
final class HeadMeter extends ChannelInboundHandlerAdapter {
  private final RequestReader reader;
  private final Faults faults;

  HeadMeter(RequestReader reader, Faults faults) {
    this.reader = reader;
    this.faults = faults;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    int bytes = ((ByteBuf) message).readableBytes();
    ctx.fireChannelRead(message);
    if (ctx.channel().isActive() && !reader.chargeHeads(bytes)) {
      faults.count("connection closed: too little memory", ctx.channel().remoteAddress(), "");
      ctx.close();
    }
  }
}
