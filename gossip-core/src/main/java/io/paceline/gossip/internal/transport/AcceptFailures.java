package io.paceline.gossip.internal.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.paceline.common.internal.ratelimit.TokenBucket;
import io.paceline.common.internal.validation.DisplayText;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a listening socket cannot accept connections, usually for lack of file descriptors. Add
 * it after binding, so that it follows Netty's acceptor, which retries every second.
 */
public final class AcceptFailures extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(AcceptFailures.class);

  private final TokenBucket logs = TokenBucket.onePer(Duration.ofMinutes(1));

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (logs.tryTake(System.nanoTime())) {
      String address = DisplayText.of(ctx.channel().localAddress());
      LOG.warn("could not accept a connection on {}; retrying: {}", address, cause.getMessage());
    }
  }
}
