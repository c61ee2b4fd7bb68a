package io.paceline.sidecar.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.paceline.catalog.Transport;
import io.paceline.catalog.internal.server.ListenFailure;
import io.paceline.common.ListenException;
import io.paceline.common.ListenException.Protocol;
import io.paceline.common.internal.concurrent.FailStop;
import io.paceline.common.internal.concurrent.IdleLoops;
import io.paceline.common.internal.memory.FairBudget;
import io.paceline.common.internal.memory.HeapBudget;
import io.paceline.common.internal.memory.HeapShare;
import io.paceline.common.internal.ratelimit.ConnectionSlots;
import io.paceline.gossip.internal.transport.AcceptFailures;
import io.paceline.gossip.internal.transport.Faults;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.routing.HttpHandler;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An HTTP/1.1 server on one address. Handlers run on its single daemon thread. {@link HttpLimits}
 * lists its limits. It sends no CORS headers, so a web page from another origin can neither read a
 * response nor send a PUT.
 */
public final class HttpServer implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final FailStop failStop = new FailStop();
  private final Protocol protocol;
  private final EventLoopGroup loop;
  private final ChannelGroup connections;
  private final ServerBootstrap bootstrap;
  private final HttpHandler handler;
  private final HttpSecurity security;
  private final ConnectionSlots slots;
  private final FairBudget<InetAddress> requests;
  private final ResponseBudget responses;
  private final AtomicInteger streams = new AtomicInteger();
  private final Faults faults;
  private final Duration readDeadline;
  private final Duration idle;
  private volatile Channel listener;
  private volatile AccessGuard guard;

  HttpServer(
      Protocol protocol,
      InetSocketAddress address,
      HttpHandler handler,
      HttpSecurity security,
      Faults faults,
      Duration readDeadline,
      Duration idle,
      HeapBudget heap)
      throws IOException {
    long maxConnections =
        protocol == Protocol.METRICS
            ? HttpLimits.MAX_METRICS_CONNECTIONS
            : HttpLimits.MAX_CONNECTIONS;
    this.protocol = protocol;
    this.handler = handler;
    this.guard = new AccessGuard(address, security);
    this.security = security;
    this.faults = faults;
    this.readDeadline = readDeadline;
    this.idle = idle;
    slots =
        ConnectionSlots.withTenantQuotas(
            heap.open(
                HeapShare.HTTP_CONNECTIONS,
                HeapShare.HTTP_CONNECTIONS.bytesUpTo(maxConnections * HttpLimits.CONNECTION_BYTES)),
            HttpLimits.CONNECTION_BYTES);
    requests =
        new FairBudget<>(heap.open(HeapShare.HTTP_REQUESTS, HttpLimits.MAX_TOTAL_REQUEST_BYTES));
    responses = new ResponseBudget(heap.open(HeapShare.HTTP_RESPONSES), System::nanoTime, faults);

    boolean epoll = Epoll.isAvailable();
    loop = newLoop(epoll);
    connections = new DefaultChannelGroup(loop.next());
    Class<? extends ServerChannel> type =
        epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    bootstrap =
        new ServerBootstrap()
            .group(loop)
            .channel(type)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, 1_024)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(64, HttpLimits.READ_BYTES, HttpLimits.READ_BYTES))
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, HttpLimits.STREAM_WATER_MARK)
            .childHandler(new Pipeline());
    try {
      listener = bind(address);
    } catch (ListenException e) {
      stop(loop);
      throw e;
    }
  }

  /**
   * Binds and starts the server.
   *
   * @param faults counts and logs client errors
   * @throws BindException if the address cannot be bound
   */
  public static HttpServer start(
      InetSocketAddress address,
      HttpHandler handler,
      HttpSecurity security,
      Faults faults,
      HeapBudget heap)
      throws IOException {
    return new HttpServer(
        Protocol.HTTP,
        address,
        handler,
        security,
        faults,
        HttpLimits.READ_DEADLINE,
        HttpLimits.IDLE_TIMEOUT,
        heap);
  }

  /**
   * Binds and starts a server for metrics and probes. It speaks plain HTTP, has a low connection
   * limit, and serves only routes that need no permission.
   *
   * @throws BindException if the address cannot be bound
   */
  public static HttpServer startForMetrics(
      InetSocketAddress address, HttpHandler handler, Faults faults) throws IOException {
    // Use a separate budget so that API clients cannot starve the probes.
    HeapBudget heap = new HeapBudget();

    return new HttpServer(
        Protocol.METRICS,
        address,
        handler,
        new HttpSecurity(HttpTokens.NONE::identify, Permissions.NONE, Optional.empty()),
        faults,
        HttpLimits.READ_DEADLINE,
        HttpLimits.IDLE_TIMEOUT,
        heap);
  }

  private EventLoopGroup newLoop(boolean epoll) {
    ThreadFactory named = new DefaultThreadFactory("paceline-http", true);
    ThreadFactory threads = work -> named.newThread(failStop.guard(work));
    EventLoopGroup loop =
        new MultiThreadIoEventLoopGroup(
            1, threads, epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    IdleLoops.letSleep(loop);
    return loop;
  }

  private Channel bind(InetSocketAddress address) throws ListenException {
    var bound = bootstrap.bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw ListenFailure.of(protocol, Transport.TCP, address, bound.cause());
    }
    bound.channel().pipeline().addLast(new AcceptFailures());
    return bound.channel();
  }

  /**
   * Returns what fails if the server's thread ends. The port then stays open, so the process must
   * exit.
   */
  public FailStop failStop() {
    return failStop;
  }

  /**
   * Moves the listener to another IP address on the same port. Existing connections stay open.
   *
   * @throws BindException if the address cannot be bound; nothing is changed
   */
  public synchronized void rebind(InetAddress ip) throws IOException {
    Channel old = listener;
    listener = bind(new InetSocketAddress(ip, address().getPort()));
    guard = new AccessGuard(address(), security);
    old.close().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
  }

  /** The listen address, with the actual port if 0 was requested. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** Stops listening, sends pending responses and closes all connections. Idempotent. */
  @Override
  public void close() {
    listener.close().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    for (Channel connection : connections) {
      connection.pipeline().fireUserEventTriggered(HttpConnection.DRAIN);
    }
    connections.newCloseFuture().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    connections.close().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    stop(loop);
  }

  private void stop(EventLoopGroup loop) {
    failStop.disarm();
    loop.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
  }

  /**
   * Builds the handler pipeline for each new connection, or rejects the connection if too many are
   * open.
   */
  private final class Pipeline extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      InetSocketAddress client = (InetSocketAddress) channel.remoteAddress();
      if (client == null) { // already disconnected
        channel.close();
        return;
      }
      ReadDeadline deadline = new ReadDeadline(channel, readDeadline, idle, faults);
      if (!slots.take(client.getAddress(), deadline)) {
        faults.count(
            "connection rejected: too many connections",
            client,
            "",
            "look for a client that floods the server");
        channel.close();
        return;
      }
      channel.closeFuture().addListener(_ -> slots.release(deadline));
      connections.add(channel);

      RequestReader reader =
          new RequestReader(
              guard, new ClientAuditLog(client, faults), requests, client.getAddress());
      ChannelPipeline pipeline = channel.pipeline();
      security.tls().ifPresent(files -> pipeline.addLast(new SslHandler(files.serverEngine())));
      pipeline.addLast(deadline);
      pipeline.addLast(new HeaderSizeLimiter(reader, faults));
      pipeline.addLast(new HttpServerCodec(decoderConfig()));
      pipeline.addLast(new HttpConnection(handler, reader, responses, deadline, streams, faults));
    }

    private static HttpDecoderConfig decoderConfig() {
      return new HttpDecoderConfig()
          .setMaxInitialLineLength(HttpLimits.MAX_REQUEST_LINE_BYTES)
          .setMaxHeaderSize(HttpLimits.MAX_HEADER_BYTES)
          .setHeadersFactory(BoundedHeaders.FACTORY);
    }
  }

  /**
   * Enforces {@link HttpLimits#MAX_HEADERS}. The codec only limits the total size, and 3,000
   * five-byte headers take half a megabyte of heap.
   */
  private static final class BoundedHeaders extends DefaultHttpHeaders {
    static final HttpHeadersFactory FACTORY =
        new HttpHeadersFactory() {
          @Override
          public HttpHeaders newHeaders() {
            return new BoundedHeaders();
          }

          @Override
          public HttpHeaders newEmptyHeaders() {
            return new BoundedHeaders();
          }
        };

    private BoundedHeaders() {}

    /**
     * Adds a header, or throws if there are too many. The codec calls this overload for each header
     * it decodes.
     */
    @Override
    public HttpHeaders add(CharSequence name, Object value) {
      if (size() >= HttpLimits.MAX_HEADERS) {
        throw new TooLongHttpHeaderException("more than " + HttpLimits.MAX_HEADERS + " headers");
      }
      return super.add(name, value);
    }
  }
}
