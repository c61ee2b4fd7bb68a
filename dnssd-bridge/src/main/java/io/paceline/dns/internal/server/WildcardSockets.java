package io.paceline.dns.internal.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.paceline.common.internal.concurrent.LoggedTask;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.common.internal.validation.LinkageErrors;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens one UDP socket per local address when the server is bound to the wildcard address. This
 * ensures that each response is sent from the address that received the query (RFC 2181 section
 * 4.1). With a single socket, the kernel would pick the source address from the routing table, and
 * clients would ignore mismatched responses.
 *
 * <p>This class is also the handler for the wildcard socket, which only receives queries for
 * addresses that have no socket yet. Such an address is either new or, like 127.0.0.53, routed to
 * this host without being assigned to an interface. The wildcard socket never responds. Instead,
 * this class opens a socket for the address and answers from there. Netty reports the destination
 * address only for IPv4 on Linux. In other cases, the query is dropped and the interfaces are
 * rescanned so that the client's retry succeeds.
 *
 * <p>Confined to one event loop.
 */
final class WildcardSockets extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(WildcardSockets.class);

  /** The maximum number of addresses to bind. Each uses one file descriptor per event loop. */
  private static final int MAX_ADDRESSES = 1_024;

  private static final long LIST_EVERY_SECONDS = 5;
  private static final long LIST_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ServerLoop loop;
  private final Function<InetAddress, List<ChannelFuture>> bind;

  /** The sockets for each address, indexed by {@link #key}, oldest first. */
  private final Map<String, List<ChannelFuture>> open = new LinkedHashMap<>();

  /** The interface addresses found by the last scan. */
  private Set<String> listed = Set.of();

  private long listedAtNanos;
  private boolean warned;

  /**
   * Creates the handler.
   *
   * @param loop the event loop that owns the handler
   * @param bind asynchronously binds an address on every event loop, starting with {@code loop}
   */
  WildcardSockets(ServerLoop loop, Function<InetAddress, List<ChannelFuture>> bind) {
    this.loop = loop;
    this.bind = bind;
  }

  /** Binds the host's addresses and polls for changes. Must not be called on the event loop. */
  void open() {
    List<ChannelFuture> begun =
        loop.executor().submit(this::bindListed).syncUninterruptibly().getNow();
    begun.forEach(ChannelFuture::awaitUninterruptibly);
    loop.executor()
        .scheduleWithFixedDelay(
            LoggedTask.of(this::bindListed),
            LIST_EVERY_SECONDS,
            LIST_EVERY_SECONDS,
            TimeUnit.SECONDS);
  }

  /** Handles a query to an address that has no socket of its own. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    DatagramPacket query = (DatagramPacket) message;
    InetAddress destination = query.recipient().getAddress();
    // Trust the reported destination only for IPv4. For IPv6, it is left over from an earlier
    // datagram.
    boolean known = query.sender().getAddress() instanceof Inet4Address;
    if (!known || destination.isAnyLocalAddress()) {
      query.release();
      if (System.nanoTime() - listedAtNanos > LIST_AGAIN_NANOS) {
        bindListed();
      }
      return;
    }
    List<ChannelFuture> sockets = socketsOf(destination);
    if (sockets.isEmpty()) {
      query.release();
    } else {
      sockets.getFirst().addListener(_ -> respond(sockets.getFirst(), query));
    }
  }

  private static void respond(ChannelFuture socket, DatagramPacket query) {
    if (socket.isSuccess()) {
      socket.channel().pipeline().fireChannelRead(query).fireChannelReadComplete();
    } else {
      query.release();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (LinkageErrors.report(cause).isEmpty()) {
      log.debug("UDP socket: {}", cause.toString());
    }
  }

  private List<ChannelFuture> bindListed() {
    List<InetAddress> addresses = interfaceAddresses();
    listedAtNanos = System.nanoTime();
    listed = new LinkedHashSet<>(addresses.stream().map(WildcardSockets::key).toList());
    return addresses.stream().flatMap(address -> socketsOf(address).stream()).toList();
  }

  /** Returns a key that, unlike {@code equals}, distinguishes link-local addresses by interface. */
  private static String key(InetAddress address) {
    String text = address.getHostAddress();
    return address instanceof Inet6Address six ? text + " " + six.getScopeId() : text;
  }

  /**
   * Returns the sockets for an address, opening them if necessary. Returns an empty list if the
   * address limit has been reached.
   */
  private List<ChannelFuture> socketsOf(InetAddress address) {
    String key = key(address);
    List<ChannelFuture> known = open.get(key);
    if (known != null) {
      return known;
    }
    if (open.size() >= MAX_ADDRESSES && !closeUnlisted()) {
      warn(address);
      return List.of();
    }
    List<ChannelFuture> begun = bind.apply(address);
    open.put(key, begun);
    begun.getFirst().addListener(_ -> onBound(key, begun.getFirst()));
    return begun;
  }

  /**
   * Forgets a failed bind so that it can be retried, for example once IPv6 duplicate address
   * detection finishes.
   */
  private void onBound(String key, ChannelFuture socket) {
    if (!socket.isSuccess()) {
      log.debug("could not open a UDP socket for {}; retrying: {}", key, socket.cause().toString());
      open.remove(key);
    }
  }

  /** Closes the sockets of the oldest address that is not assigned to an interface. */
  private boolean closeUnlisted() {
    var sockets = open.entrySet().iterator();
    while (sockets.hasNext()) {
      Map.Entry<String, List<ChannelFuture>> each = sockets.next();
      if (!listed.contains(each.getKey())) {
        each.getValue().stream().map(ChannelFuture::channel).forEach(Channel::close);
        sockets.remove();
        return true;
      }
    }
    return false;
  }

  private void warn(InetAddress address) {
    if (!warned) {
      warned = true;
      log.warn(
          "could not open a UDP socket for {}: the limit of {} addresses is reached; DNS"
              + " queries to further addresses are answered over TCP only; bind the server to the address that clients use",
          DisplayText.of(address),
          MAX_ADDRESSES);
    }
  }

  private static List<InetAddress> interfaceAddresses() {
    try {
      return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList();
    } catch (SocketException e) {
      log.debug("could not list the addresses of this host; retrying: {}", e.toString());
      return List.of();
    }
  }
}
