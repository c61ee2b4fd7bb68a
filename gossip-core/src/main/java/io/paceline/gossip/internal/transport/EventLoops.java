package io.paceline.gossip.internal.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.internal.PlatformDependent;
import io.paceline.common.internal.concurrent.IdleLoops;
import io.paceline.common.internal.concurrent.OwnedThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A driver's two event loops. The engine loop owns the engine and both listening sockets. The
 * stream loop handles TCP I/O and decoding, so that a multi-megabyte push/pull never delays an ack.
 * To bound its workload, the stream loop decodes one message at a time.
 */
final class EventLoops implements AutoCloseable {
  /** The Netty transport type. */
  enum Io {
    EPOLL,
    NIO;

    static Io best() {
      if (Epoll.isAvailable()) {
        return EPOLL;
      }
      if (PlatformDependent.normalizedOs().equals("linux")) {
        LOG.info(
            "could not load Netty's native library; using the slower NIO instead of epoll: {}",
            reason(Epoll.unavailabilityCause()));
      }
      return NIO;
    }

    /** Returns a description of the root cause, since that is what names the missing file. */
    private static String reason(@Nullable Throwable failure) {
      Throwable cause = failure;
      while (cause != null && cause.getCause() != null) {
        cause = cause.getCause();
      }
      return String.valueOf(cause);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

  private final Io io;
  private final OwnedThreads engineThread;
  private final OwnedThreads streamThread;
  private final EventLoopGroup engineGroup;
  private final EventLoopGroup streamGroup;

  EventLoops(Io io, String nodeName) {
    this.io = io;
    this.engineThread = threads("paceline-" + nodeName + "-engine");
    this.streamThread = threads("paceline-" + nodeName + "-streams");
    this.engineGroup = group(engineThread);
    this.streamGroup = group(streamThread);
    closeChannelsAtShutdown((SingleThreadEventLoop) engine());
    closeChannelsAtShutdown((SingleThreadEventLoop) streams());
    IdleLoops.letSleep(streams());
  }

  /**
   * Adds a shutdown hook that closes the loop's channels. Netty 4.2 leaves them open if shutdown
   * begins while the loop is running a task.
   */
  private static void closeChannelsAtShutdown(SingleThreadEventLoop loop) {
    loop.addShutdownHook(
        () -> {
          List<Channel> open = new ArrayList<>();
          loop.registeredChannelsIterator().forEachRemaining(open::add);
          open.forEach(Channel::close);
        });
  }

  private static OwnedThreads threads(String name) {
    return new OwnedThreads(work -> new FastThreadLocalThread(work, name));
  }

  /**
   * Creates an event loop group using classes that also exist in Netty 4.1, the version pinned by
   * Spring Boot 3.
   */
  @SuppressWarnings("deprecation") // the Netty 4.2 replacement doesn't exist in 4.1
  private EventLoopGroup group(ThreadFactory threads) {
    // With ?:, javac 25 would refer to the common superclass, which 4.1 lacks.
    if (io == Io.EPOLL) {
      return new EpollEventLoopGroup(1, threads);
    }
    return new NioEventLoopGroup(1, threads);
  }

  Io io() {
    return io;
  }

  EventLoop engine() {
    return engineGroup.next();
  }

  EventLoop streams() {
    return streamGroup.next();
  }

  Class<? extends DatagramChannel> datagramChannel() {
    return io == Io.EPOLL ? EpollDatagramChannel.class : NioDatagramChannel.class;
  }

  Class<? extends Channel> streamChannel() {
    return io == Io.EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  /**
   * Returns a bootstrap for a TCP server. The server accepts no connections until auto-read is
   * enabled.
   *
   * @param acceptor the event loop for the listening socket
   * @param onStream configures each accepted stream; runs on the stream loop
   */
  ServerBootstrap server(EventLoop acceptor, int backlog, Consumer<Channel> onStream) {
    return new ServerBootstrap()
        .group(acceptor, streamGroup)
        .channel(io == Io.EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.SO_BACKLOG, backlog)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                onStream.accept(channel);
              }
            });
  }

  /** Returns a bootstrap for an outgoing TCP connection on the stream loop. */
  Bootstrap client(int connectTimeoutMillis) {
    return new Bootstrap()
        .group(streamGroup)
        .channel(streamChannel())
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis)
        .option(ChannelOption.TCP_NODELAY, true);
  }

  /**
   * Shuts down both threads, closes every channel, and waits for termination. Call it once, after
   * the listening sockets are closed.
   */
  @Override
  public void close() {
    engineGroup.shutdownGracefully(0, SHUTDOWN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    // Queue the shutdown behind any pending channel registrations. Otherwise the loop would reject
    // each of them with a warning.
    streams()
        .execute(
            () ->
                streamGroup.shutdownGracefully(0, SHUTDOWN_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    engineThread.join(SHUTDOWN_TIMEOUT);
    streamThread.join(SHUTDOWN_TIMEOUT);
  }
}
