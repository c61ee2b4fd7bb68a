package io.paceline.sidecar.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import io.paceline.sidecar.agent.Agent;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Tells systemd that the agent has started, as a unit with {@code Type=notify} expects. */
final class Systemd {
  /**
   * Limits the wait for readiness, so that an unreachable cluster does not hold up the host's boot.
   */
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(5);

  private Systemd() {}

  /**
   * Waits until the agent is ready, and sends the sd_notify(3) datagram. It does nothing unless
   * systemd has provided a notification socket.
   */
  static void notifyWhenReady(Agent agent) throws InterruptedException {
    String socket = System.getenv("NOTIFY_SOCKET");
    if (socket == null || socket.isEmpty()) {
      return;
    }
    agent.awaitReady(READY_TIMEOUT);
    try {
      Sender.send(socket, "READY=1");
    } catch (IOException | LinkageError e) {
      LoggerFactory.getLogger(Systemd.class)
          .error("could not notify systemd; give the unit Type=exec instead: {}", e.toString());
    }
  }

  /**
   * Sends the notification through Netty, because the JDK has no Unix datagram sockets. This is a
   * separate class so that Netty's Unix socket classes are loaded only when the agent runs under
   * systemd.
   */
  private static final class Sender {
    static void send(String socket, String state) throws IOException, InterruptedException {
      // A leading "at" sign denotes a socket in Linux's abstract namespace.
      String path = socket.replaceFirst("^@", "\0");
      EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
      try {
        Channel channel =
            new Bootstrap()
                .group(loop)
                .channelFactory((ChannelFactory<Channel>) EpollDomainDatagramChannel::new)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(new DomainSocketAddress(path))
                .await()
                .channel();
        Throwable failure =
            channel.writeAndFlush(Unpooled.copiedBuffer(state, UTF_8)).await().cause();
        if (failure != null) {
          throw new IOException("could not write to " + socket, failure);
        }
      } finally {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(); // also closes the channel
      }
    }
  }
}
