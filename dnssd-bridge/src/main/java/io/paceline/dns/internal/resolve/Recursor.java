package io.paceline.dns.internal.resolve;

import static io.paceline.dns.internal.wire.DnsQuery.MAX_TCP_BYTES;
import static io.paceline.dns.internal.wire.DnsQuery.TCP_LENGTH_BYTES;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.paceline.common.internal.concurrent.LoggedTask;
import io.paceline.common.internal.validation.LinkageErrors;
import io.paceline.dns.internal.wire.DnsCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.config.ResolvConfResolverConfigProvider;

/**
 * Forwards a query to each configured resolver in turn until one responds. Uses the system
 * resolvers if none are configured. Does not cache responses or follow referrals. Each query gets
 * its own socket, so an attacker must guess the port as well as the ID (RFC 5452). Confined to one
 * event loop.
 */
public final class Recursor {
  /** The maximum number of in-flight queries. Each one holds a socket. */
  private static final int MAX_IN_FLIGHT = 512;

  private final Duration timeout;
  private final List<RecursorAddress> configured;
  private final EventLoop loop;
  private final Function<InetAddress, ChannelFactory<? extends Channel>> udpSockets;
  private final ChannelFactory<? extends Channel> tcpSockets;
  private final SecureRandom random = new SecureRandom();

  private int inFlight;

  public Recursor(
      List<String> recursors,
      Duration timeout,
      EventLoop loop,
      Function<InetAddress, ChannelFactory<? extends Channel>> udpSockets,
      ChannelFactory<? extends Channel> tcpSockets) {
    this.timeout = timeout;
    this.configured = recursors.stream().map(RecursorAddress::of).toList();
    this.loop = loop;
    this.udpSockets = udpSockets;
    this.tcpSockets = tcpSockets;
  }

  /** Returns true if no recursors are configured, in which case the system resolvers are used. */
  boolean usesSystem() {
    return configured.isEmpty();
  }

  private List<InetSocketAddress> configuredServers() {
    long nowNanos = System.nanoTime();
    return configured.stream().flatMap(server -> server.get(nowNanos).stream()).toList();
  }

  /**
   * Reads {@code /etc/resolv.conf} on each call, because the file changes when the host changes
   * networks.
   */
  private static List<InetSocketAddress> systemServers() {
    var system = new ResolvConfResolverConfigProvider();
    system.initialize();
    return system.servers();
  }

  /**
   * Sends a query.
   *
   * @param query a complete message, whose ID is replaced
   * @param overTcp whether to use TCP
   * @param done receives the first usable response, or null if there is none
   */
  public void forward(byte[] query, boolean overTcp, Consumer<@Nullable Message> done) {
    int id = random.nextInt(1 << 16);
    query[0] = (byte) (id >> 8);
    query[1] = (byte) id;

    List<InetSocketAddress> servers =
        new ArrayList<>(usesSystem() ? systemServers() : configuredServers());
    if (inFlight >= MAX_IN_FLIGHT) {
      servers.clear();
    }
    inFlight++;
    new PendingQuery(query, overTcp, servers.iterator(), done).tryNext();
  }

  /** One query, tried on each server in turn. */
  private final class PendingQuery {
    private final byte[] query;
    private final boolean overTcp;
    private final Iterator<InetSocketAddress> servers;
    private final Consumer<@Nullable Message> done;

    private @Nullable Channel channel;
    private @Nullable Future<?> timer;

    private PendingQuery(
        byte[] query,
        boolean overTcp,
        Iterator<InetSocketAddress> servers,
        Consumer<@Nullable Message> done) {
      this.query = query;
      this.overTcp = overTcp;
      this.servers = servers;
      this.done = done;
    }

    private void tryNext() {
      stop();
      if (!servers.hasNext()) {
        finish(null);
        return;
      }
      InetSocketAddress server = servers.next();
      ChannelFuture connecting = bootstrap(server).connect(server);
      Channel opened = connecting.channel();
      channel = opened;
      timer = loop.schedule(LoggedTask.of(this::tryNext), timeout.toNanos(), TimeUnit.NANOSECONDS);
      connecting.addListener(connected -> send(opened, connected.isSuccess()));
    }

    private Bootstrap bootstrap(InetSocketAddress server) {
      ChannelFactory<? extends Channel> sockets =
          overTcp ? tcpSockets : udpSockets.apply(server.getAddress());
      return new Bootstrap()
          .group(loop)
          .channelFactory(sockets)
          .handler(
              new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel opened) {
                  if (overTcp) {
                    opened
                        .pipeline()
                        .addLast(
                            new LengthFieldBasedFrameDecoder(
                                MAX_TCP_BYTES + TCP_LENGTH_BYTES,
                                0,
                                TCP_LENGTH_BYTES,
                                0,
                                TCP_LENGTH_BYTES));
                  }
                  opened.pipeline().addLast(new ResponseHandler(PendingQuery.this));
                }
              });
    }

    @SuppressWarnings("ReferenceEquality") // a channel has only its identity
    private void send(Channel opened, boolean connected) {
      if (opened != channel) {
        return; // this attempt has already timed out
      }
      if (!connected) {
        tryNext();
        return;
      }
      ByteBuf message = Unpooled.wrappedBuffer(query);
      opened.writeAndFlush(
          overTcp ? Unpooled.wrappedBuffer(Unpooled.copyShort(query.length), message) : message);
    }

    /**
     * Handles a response. Responses that do not match the query are ignored, because they may be
     * forged.
     */
    @SuppressWarnings("ReferenceEquality") // a channel has only its identity
    private void onMessage(Channel from, byte[] received) {
      if (from != channel) {
        return;
      }
      Message response = responseTo(query, received);
      if (response == null) {
        return;
      }
      int rcode = response.getRcode();
      if (rcode == Rcode.NOERROR || rcode == Rcode.NXDOMAIN) {
        stop();
        finish(response);
      } else {
        tryNext();
      }
    }

    @SuppressWarnings("ReferenceEquality") // a channel has only its identity
    private void onFailure(Channel from) {
      if (from == channel) {
        tryNext();
      }
    }

    private void stop() {
      if (timer != null) {
        timer.cancel(false);
      }
      Channel old = channel;
      channel = null;
      if (old != null) {
        // Defer the close. If it happened during a read, Netty's epoll datagram channel would read
        // from the closed descriptor, which another thread may already have reused.
        loop.execute(old::close);
      }
    }

    private void finish(@Nullable Message response) {
      inFlight--;
      done.accept(response);
    }
  }

  private static @Nullable Message responseTo(byte[] query, byte[] received) {
    try {
      Record question = new Message(query).getQuestion();
      Message response = DnsCodec.decodeResponse(received);
      boolean same =
          response.getHeader().getID() == ((query[0] & 0xff) << 8 | (query[1] & 0xff))
              && question.equals(response.getQuestion());
      return same ? response : null;
    } catch (IOException _) {
      return null;
    }
  }

  /** Passes messages received on a socket to the pending query. */
  private static final class ResponseHandler extends SimpleChannelInboundHandler<Object> {
    private final PendingQuery pending;

    private ResponseHandler(PendingQuery pending) {
      this.pending = pending;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Object message) {
      ByteBuf content = message instanceof DatagramPacket p ? p.content() : (ByteBuf) message;
      pending.onMessage(ctx.channel(), ByteBufUtil.getBytes(content));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      pending.onFailure(ctx.channel());
    }

    /** Handles an error, which usually means a closed port. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      LinkageErrors.report(cause);
      pending.onFailure(ctx.channel());
    }
  }
}
