package io.paceline.dns.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import io.paceline.common.concurrent.LoggedTask;
import io.paceline.common.validation.DisplayText;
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
 * Opens a UDP socket for each address of this host if the server is bound to the wildcard address.
 * A response then leaves from the address that received the query (RFC 2181 section 4.1), because
 * its socket is bound to that address. With a single socket, the kernel would choose the source by
 * the route to the client, and the client would ignore the response.
 *
 * <p>This class also handles the wildcard socket itself, which only receives queries sent to an
 * address without a socket: a new address, or one that belongs to this host by a route alone, such
 * as 127.0.0.53. The wildcard socket never responds. Instead, this class opens a socket for the
 * address, and that socket answers the query. Netty reports a query's destination address only for
 * IPv4 on Linux; elsewhere the query is dropped, and the interfaces are listed again, so that the
 * client's retry is answered.
 *
 * <p>Owned by one event loop.
 */
final class WildcardSockets extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(WildcardSockets.class);

  /** The limit on addresses. Each costs one file descriptor per event loop. */
  private static final int ADDRESSES_MAX = 1_024;

  private static final long LIST_EVERY_SECONDS = 5;
  private static final long LIST_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ServerLoop loop;
  private final Function<InetAddress, List<ChannelFuture>> bind;

  /** The sockets for each address, indexed by {@link #key}, oldest first. */
  private final Map<String, List<ChannelFuture>> open = new LinkedHashMap<>();

  /** The addresses that interfaces had when they were last listed. */
  private Set<String> listed = Set.of();

  private long listedAtNanos;
  private boolean warned;

  /**
   * Creates the handler.
   *
   * @param loop the event loop that owns it
   * @param bind starts binding one address on all event loops, beginning with the owner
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
    // For IPv6, the reported destination is left over from an earlier datagram.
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
      sockets.get(0).addListener(bound -> respond(sockets.get(0), query));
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
    log.debug("UDP socket: {}", cause.toString());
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
   * Returns the sockets of an address, and opens them if necessary. The list is empty if the limit
   * is reached.
   */
  private List<ChannelFuture> socketsOf(InetAddress address) {
    String key = key(address);
    List<ChannelFuture> known = open.get(key);
    if (known != null) {
      return known;
    }
    if (open.size() >= ADDRESSES_MAX && !closeUnlisted()) {
      warn(address);
      return List.of();
    }
    List<ChannelFuture> begun = bind.apply(address);
    open.put(key, begun);
    begun.get(0).addListener(done -> onBound(key, begun.get(0)));
    return begun;
  }

  /** Lets a failed bind be retried, for example after IPv6 duplicate address detection. */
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
              + " queries to further addresses are answered over TCP only",
          DisplayText.of(address),
          ADDRESSES_MAX);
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
