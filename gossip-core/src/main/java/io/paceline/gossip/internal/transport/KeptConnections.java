package io.paceline.gossip.internal.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import io.paceline.common.internal.concurrent.LoggedTask;
import io.paceline.gossip.internal.message.PeerAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connections that stay open between streams, like HTTP's keep-alive connections. A request
 * offers its connection for reuse, and the response accepts the offer if there is room. Without an
 * acceptance, the connection ends with its stream. Confined to the stream loop.
 */
final class KeptConnections {
  /** The limit for each direction. */
  static final int MAX_CONNECTIONS = 256;

  /** How long the side that opened a connection keeps it idle. */
  static final Duration OUTGOING_IDLE = Duration.ofSeconds(30);

  /** The other side waits longer, so that it does not close while a request is on its way. */
  static final Duration INCOMING_IDLE = OUTGOING_IDLE.multipliedBy(2);

  private final Map<PeerAddress, Idle> outgoing = new HashMap<>();
  private final Set<Channel> incoming = new HashSet<>();

  /** Counts an incoming connection until it closes. Returns false if there is no room for it. */
  boolean admit(Channel channel) {
    if (incoming.size() < MAX_CONNECTIONS && incoming.add(channel)) {
      channel.closeFuture().addListener(_ -> incoming.remove(channel));
    }
    return incoming.contains(channel);
  }

  /** Keeps an outgoing connection whose stream has ended, or closes it if there is no room. */
  void put(PeerAddress peer, Channel channel) {
    if (outgoing.size() == MAX_CONNECTIONS || outgoing.containsKey(peer)) {
      channel.close();
    } else {
      Idle idle = new Idle(peer, channel);
      outgoing.put(peer, idle);
      channel.pipeline().addLast(idle);
    }
  }

  /** Removes and returns the idle connection to a peer, or returns null if there is none. */
  @Nullable Channel take(PeerAddress peer) {
    Idle idle = outgoing.remove(peer);
    // After a pause of this process, the expiry may be overdue, and the peer may have closed.
    if (idle == null || !idle.channel.isActive() || idle.isOverdue()) {
      return null;
    }
    idle.expiry.cancel(false);
    idle.channel.pipeline().remove(idle);
    return idle.channel;
  }

  /** Closes the idle connection to a peer, if there is one. */
  void close(PeerAddress peer) {
    Idle idle = outgoing.remove(peer);
    if (idle != null) {
      idle.channel.close();
    }
  }

  void closeOutgoing() {
    List.copyOf(outgoing.values()).forEach(idle -> idle.channel.close());
  }

  /** Closes an idle outgoing connection when it expires, breaks or receives anything. */
  private final class Idle extends SimpleChannelInboundHandler<Object> {
    private final PeerAddress peer;
    private final Channel channel;
    private final long sinceNanos = System.nanoTime();
    private final Future<?> expiry;

    Idle(PeerAddress peer, Channel channel) {
      super(Object.class);
      this.peer = peer;
      this.channel = channel;
      this.expiry =
          channel
              .eventLoop()
              .schedule(
                  LoggedTask.of(channel::close), OUTGOING_IDLE.toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean isOverdue() {
      return System.nanoTime() - sinceNanos >= OUTGOING_IDLE.toNanos();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Object unexpected) {
      ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      expiry.cancel(false);
      outgoing.remove(peer, this);
    }
  }
}
