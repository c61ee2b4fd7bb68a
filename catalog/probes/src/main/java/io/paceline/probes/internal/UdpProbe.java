package io.paceline.probes.internal;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.registry.CheckResult;
import io.paceline.common.internal.concurrent.LoggedTask;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A UDP check that sends a zero byte. As in Consul, it fails on an ICMP error, and passes on either
 * a response or a timeout.
 */
final class UdpProbe extends SimpleChannelInboundHandler<Object> {
  /**
   * The maximum time to wait for an ICMP error. It can be short, because the error arrives within
   * one round trip.
   */
  private static final int MAX_WAIT_MILLIS = 1_000;

  private final HostAndPort target;
  private final CompletableFuture<CheckResult> result = new CompletableFuture<>();

  UdpProbe(HostAndPort target) {
    this.target = target;
  }

  CompletableFuture<CheckResult> execute(ProbeRun run) {
    int waitMillis = Math.min(1 + run.timeoutMillis() / 2, MAX_WAIT_MILLIS);
    return run.resolve(target)
        .thenCompose(addresses -> send(run.open(NioDatagramChannel::new), addresses.getFirst()))
        .thenCompose(
            channel -> {
              channel
                  .eventLoop()
                  .schedule(LoggedTask.of(this::onSilence), waitMillis, TimeUnit.MILLISECONDS);
              return result;
            });
  }

  /**
   * Connects the channel and sends one byte. The channel must be connected to receive ICMP errors,
   * and the byte is needed because the JDK drops empty datagrams.
   */
  private CompletableFuture<Channel> send(Channel channel, InetAddress address) {
    channel.pipeline().addLast(this);
    return ProbeRun.toFuture(channel.connect(new InetSocketAddress(address, target.port())))
        .thenCompose(_ -> ProbeRun.toFuture(channel.writeAndFlush(Unpooled.buffer(1).writeZero(1))))
        .thenApply(_ -> channel);
  }

  private void onSilence() {
    result.complete(CheckResult.passing("UDP " + target + ": not rejected"));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Object datagram) {
    result.complete(CheckResult.passing("UDP " + target + ": responded"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof PortUnreachableException) {
      result.complete(CheckResult.critical("UDP " + target + ": port unreachable"));
    } else {
      result.completeExceptionally(cause);
    }
  }
}
