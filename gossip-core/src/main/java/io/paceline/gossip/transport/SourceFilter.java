package io.paceline.gossip.transport;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Predicate;

/** Drops traffic from addresses that are not allowed, before it is parsed. Thread-safe. */
@ChannelHandler.Sharable
final class SourceFilter extends ChannelInboundHandlerAdapter {
  private static final String NOT_ALLOWED = "its address is not in this node's allow-list";

  private final Predicate<InetAddress> allowed;
  private final Faults faults;

  SourceFilter(Predicate<InetAddress> allowed, Faults faults) {
    this.allowed = allowed;
    this.faults = faults;
  }

  /** Passes a datagram on if its source is allowed, and otherwise drops it. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object received) {
    DatagramPacket packet = (DatagramPacket) received;
    if (allowed.test(packet.sender().getAddress())) {
      ctx.fireChannelRead(packet);
    } else {
      faults.count("packet refused: source not allowed", packet.sender(), NOT_ALLOWED);
      packet.release();
    }
  }

  /** Returns whether a stream may be opened from the given address. */
  boolean allowsStream(InetSocketAddress source) {
    boolean allows = allowed.test(source.getAddress());
    if (!allows) {
      faults.count("stream refused: source not allowed", source, NOT_ALLOWED);
    }
    return allows;
  }
}
