package io.paceline.wan.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.HostAndPort;
import io.paceline.catalog.Transport;
import io.paceline.catalog.server.ListenException;
import io.paceline.common.concurrent.LoggedTask;
import io.paceline.common.memory.HeapAccount;
import io.paceline.common.memory.HeapShare;
import io.paceline.common.tls.PemTls;
import io.paceline.gossip.message.PeerAddress;
import io.paceline.gossip.transport.NettyDriver;
import io.paceline.gossip.transport.SeedResolver;
import io.paceline.gossip.wire.PacketCodec;
import io.paceline.gossip.wire.WireOptions;
import io.paceline.wan.config.WanLimits;
import io.paceline.wan.engine.WanStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Manages WAN connections and enforces their shared limits. Confined to the stream event loop. */
final class WanTransport {
  /**
   * The maximum number of connections, high enough for one gateway to serve every member of the
   * largest pool.
   */
  private static final int CONNECTIONS_MAX = 16_384;

  /** The limit on unauthenticated connections. At the limit, a new connection evicts the oldest. */
  private static final int UNVERIFIED_MAX = 256;

  /**
   * The limit on queued bytes across all connections. Above it, the connection with the largest
   * queue is closed, starting with unauthenticated ones.
   */
  private static final long QUEUED_BYTES_MAX = HeapShare.WAN_QUEUES.bytesUpTo(64 << 20);

  /**
   * The accept backlog. It is large because when a gateway fails, all the members it served
   * reconnect at once.
   */
  private static final int BACKLOG = 4_096;

  private final NettyDriver.Shared node;
  private final WanDriver driver;
  private final Optional<PemTls> tls;
  private final PacketCodec codec;
  private final SeedResolver resolver;
  private final Set<WanChannel> connections = new HashSet<>();
  private final Set<WanChannel> unverified = new LinkedHashSet<>();
  private final Set<WanChannel> secured = new HashSet<>();
  private final HeapAccount queued;

  WanTransport(NettyDriver.Shared node, WanDriver driver, Optional<PemTls> tls) {
    this.node = node;
    this.driver = driver;
    this.tls = tls;
    this.queued = node.heap().open(HeapShare.WAN_QUEUES, QUEUED_BYTES_MAX);
    queued.utilization(() -> queued.partOfLimit(queued.bytes()));
    this.codec = new PacketCodec(node.settings().wire().withCompress(false));
    // Use a separate resolver so that DNS lookups for an unreachable datacenter cannot starve the
    // gossip pool's lookups.
    this.resolver = new SeedResolver(node.settings().nodeName() + "-wan", node.faults());
  }

  /** Binds the port without accepting connections yet. Must not be called on the loop. */
  Channel bind(InetSocketAddress address) throws ListenException {
    ChannelFuture binding =
        node.loops().server(loop(), BACKLOG, this::accept).bind(address).awaitUninterruptibly();
    if (!binding.isSuccess()) {
      throw new ListenException(
          ListenException.Protocol.WAN, Transport.TCP, address, binding.cause());
    }
    return binding.channel();
  }

  private void accept(Channel channel) {
    WanChannel accepted = WanChannel.accepted(this, channel);
    connections.add(accepted);
    unverified.add(accepted);
    if (unverified.size() > UNVERIFIED_MAX || connections.size() > CONNECTIONS_MAX) {
      WanChannel oldest = unverified.iterator().next();
      node.faults().count("too many WAN connections", oldest, "closed before it authenticated");
      oldest.close();
    }
    // Only a peer that has started a TLS handshake gets the longer timeout.
    limitOpening(channel, accepted, WanLimits.TIMEOUT_NANOS, () -> secured.contains(accepted));
    limitOpening(channel, accepted, WanLimits.OPENING_NANOS, () -> false);
  }

  private void limitOpening(
      Channel channel, WanChannel accepted, long nanos, BooleanSupplier isExempt) {
    Future<?> timeout =
        loop()
            .schedule(
                LoggedTask.of(
                    () -> {
                      if (unverified.contains(accepted) && !isExempt.getAsBoolean()) {
                        accepted.fail("timed out");
                      }
                    }),
                nanos,
                TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(closed -> timeout.cancel(false));
  }

  WanStream connect(HostAndPort address, boolean inPool) {
    WanChannel dialed = WanChannel.dialed(this, address, inPool);
    connections.add(dialed);
    if (address.isIpAddress()) {
      driver.execute(
          () ->
              dial(dialed, inPool, List.of(new InetSocketAddress(address.host(), address.port()))));
    } else {
      resolver.resolve(
          address.toString(),
          found -> driver.execute(() -> dialAny(dialed, inPool, found.others())));
    }
    return dialed;
  }

  private void dialAny(WanChannel dialed, boolean inPool, List<PeerAddress> addresses) {
    if (addresses.isEmpty()) {
      dialed.fail("could not resolve the host name");
    } else {
      List<PeerAddress> shuffled = new ArrayList<>(addresses);
      Collections.shuffle(shuffled);
      dial(dialed, inPool, shuffled.stream().map(PeerAddress::toSocketAddress).toList());
    }
  }

  /** Tries each address in order until one connects or the engine closes the stream. */
  private void dial(WanChannel dialed, boolean inPool, List<InetSocketAddress> addresses) {
    InetSocketAddress to = addresses.get(0);
    if (!inPool && tls.isEmpty() && (to.isUnresolved() || !allowsPlaintext(to.getAddress()))) {
      dialed.fail("a link to another host needs a CA, a certificate and a key");
      return;
    }
    ChannelFuture connecting =
        node.loops()
            .client((int) TimeUnit.NANOSECONDS.toMillis(WanLimits.TIMEOUT_NANOS))
            .handler(new ChannelInboundHandlerAdapter())
            .connect(to, inPool ? sourceFor(to) : null);
    connecting.addListener(
        done -> {
          if (done.isSuccess()) {
            dialed.onConnected(connecting.channel());
          } else if (addresses.size() > 1 && connections.contains(dialed)) {
            dial(dialed, inPool, addresses.subList(1, addresses.size()));
          } else {
            dialed.fail(done.cause());
          }
        });
  }

  /**
   * Returns the source address to connect from, or null to let the OS choose. The gossip address is
   * used where possible so that the gateway's {@link #mayBeMember} check passes.
   */
  private @Nullable InetSocketAddress sourceFor(InetSocketAddress gateway) {
    InetAddress ip = node.bound().get().getAddress();
    boolean sameFamily = ip.getClass().isInstance(gateway.getAddress());
    return sameFamily && !ip.isAnyLocalAddress() ? new InetSocketAddress(ip, 0) : null;
  }

  /**
   * Returns whether a remote port is probably a gossip port, on the assumption that other pools use
   * the same gossip port as this one.
   */
  boolean isUsualGossipPort(int port) {
    return port == node.bound().get().getPort();
  }

  // Authentication.

  Optional<PemTls> tls() {
    return tls;
  }

  /**
   * Closes any connection whose peer certificate has expired or was issued by a CA that is no
   * longer trusted.
   */
  void verifyPeers(Instant now) {
    List.copyOf(secured).forEach(connection -> connection.verifyPeer(now));
  }

  boolean allowsPlaintext(InetAddress peer) {
    return tls.isEmpty() && peer.isLoopbackAddress();
  }

  /**
   * Returns whether a connection from this address may come from a pool member. Other datacenters
   * can reach this port too, so a pool without a key must rely on source addresses.
   */
  boolean mayBeMember(InetAddress source) {
    WireOptions wire = node.settings().wire();
    boolean keyed = wire.keyring() != null && wire.verifyIncoming();
    return node.settings().allowed().test(source) && (keyed || node.isMember().test(source));
  }

  PoolFrames newPoolFrames() {
    return new PoolFrames(codec);
  }

  // Connection events.

  void onSecured(WanChannel connection) {
    secured.add(connection);
  }

  void onAdmitted(WanChannel connection, boolean inPool) {
    unverified.remove(connection);
    driver.input((engine, now) -> engine.onAccepted(now, connection, inPool));
  }

  void onProgress(WanChannel connection) {
    driver.input((engine, now) -> engine.onProgress(now, connection));
  }

  /** Notifies the engine asynchronously, because this may be called from inside the engine. */
  void onWritable(WanChannel connection) {
    driver.execute(() -> driver.input((engine, now) -> engine.onWritable(now, connection)));
  }

  void onMessage(WanChannel connection, Bytes message) {
    driver.input((engine, now) -> engine.onMessage(now, connection, message));
  }

  /**
   * Returns whether to flush every write, so that fanning out a large service to thousands of
   * members does not fill the queue.
   */
  boolean isCongested() {
    return queued.bytes() > queued.limit() / 64;
  }

  void onQueued(long bytes) {
    queued.resize(queued.bytes() + bytes);
    while (bytes > 0 && queued.bytes() > queued.limit()) {
      boolean anyUnverified = unverified.stream().anyMatch(each -> each.queuedBytes() > 0);
      WanChannel slowest =
          Collections.max(
              anyUnverified ? unverified : connections,
              Comparator.comparingLong(WanChannel::queuedBytes));
      node.faults()
          .count(
              "WAN link too slow",
              slowest,
              "closed with " + slowest.queuedBytes() + " buffered bytes");
      slowest.fail("the peer is too slow");
    }
  }

  /** Notifies the engine asynchronously, because this may be called from inside the engine. */
  void onFailed(WanChannel connection, boolean admitted, String reason) {
    if (admitted) {
      driver.execute(() -> driver.input((engine, now) -> engine.onClosed(now, connection, reason)));
    } else {
      node.faults().count("WAN connection rejected", connection, reason);
    }
  }

  void forget(WanChannel connection) {
    connections.remove(connection);
    secured.remove(connection);
    unverified.remove(connection);
  }

  private EventLoop loop() {
    return node.loops().streams();
  }

  /** Closes the resolver. Connections close when the loop shuts down. Thread-safe. */
  void close() {
    resolver.close();
  }
}
