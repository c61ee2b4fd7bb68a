package io.paceline.gossip;

import io.netty.util.NetUtil;
import io.paceline.catalog.HostAndPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds an address of this host by interface, CIDR block or host name, so that one configuration
 * fits many hosts.
 */
public final class LocalAddress {
  private static final Logger LOG = LoggerFactory.getLogger(LocalAddress.class);

  /** Private ranges as in go-sockaddr: forwardable, but not on the Internet (RFC 6890). */
  private static final List<Cidr> PRIVATE =
      Stream.of(
              "10.0.0.0/8",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "100.64.0.0/10",
              "198.18.0.0/15",
              "fc00::/7")
          .map(Cidr::parse)
          .toList();

  /** A DNS root server, used only for a route lookup; nothing is sent to it. */
  private static final List<String> FAR_AWAY = List.of("198.41.0.4", "2001:503:ba3e::2:30");

  private static final int DISCARD_PORT = 9;

  private LocalAddress() {}

  /**
   * Parses a bind or advertise address in any form of {@link HostAndPort#parseLocal}. The host may
   * also be a template for {@link #find}; a port alone stands for all addresses of this host, of
   * both families where it has both.
   *
   * @throws IllegalArgumentException if the text is malformed
   * @throws BindException if this host has no such address at the moment
   */
  public static InetSocketAddress parse(String text, int defaultPort) throws IOException {
    HostAndPort address = HostAndPort.parseLocal(text, defaultPort);
    InetAddress ip = address.host().isEmpty() ? wildcard() : find(address.host());
    return new InetSocketAddress(ip, address.port());
  }

  /** The IPv6 wildcard also accepts IPv4, but requires a kernel with IPv6. */
  private static InetAddress wildcard() throws IOException {
    try {
      ServerSocketChannel.open(StandardProtocolFamily.INET6).close();
      return InetAddress.getByName("::");
    } catch (UnsupportedOperationException e) {
      return InetAddress.getByName("0.0.0.0");
    }
  }

  /**
   * Resolves a template to an address, preferring IPv4.
   *
   * @param template an IP address; a block like {@code 10.0.0.0/8}, for the host's address in it;
   *     the name of a network interface, for its address; or a host name, resolved to an address of
   *     this host if possible
   * @throws IllegalArgumentException if a block is malformed
   * @throws BindException if there is no such address at the moment; the message lists the host's
   *     addresses
   */
  public static InetAddress find(String template) throws IOException {
    if (template.indexOf('/') >= 0) {
      Cidr block = Cidr.parse(template);
      return first(template, routable(all().stream().filter(block::contains)));
    }
    if (template.indexOf(':') >= 0 || NetUtil.isValidIpV4Address(template)) {
      return first(template, resolve(template).stream());
    }
    NetworkInterface network = NetworkInterface.getByName(template);
    if (network != null) {
      return first(template, routable(addresses(network)));
    }
    List<InetAddress> resolved = resolve(template);
    List<InetAddress> own = resolved.stream().filter(all()::contains).toList();
    return first(template, (own.isEmpty() ? resolved : own).stream());
  }

  /** An IP literal needs no DNS lookup. */
  private static List<InetAddress> resolve(String host) throws SocketException {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      LOG.debug("{} cannot be resolved", host, e);
      return List.of();
    }
  }

  private static InetAddress first(String template, Stream<InetAddress> found) throws IOException {
    return found
        .min(Comparator.comparing(address -> !(address instanceof Inet4Address)))
        .orElseThrow(() -> missing(template));
  }

  /** A link-local address is used only if it is given explicitly. */
  private static Stream<InetAddress> routable(Stream<InetAddress> addresses) {
    return addresses.filter(address -> !address.isLinkLocalAddress());
  }

  private static BindException missing(String template) {
    List<String> present = List.of();
    try {
      present = all().stream().map(InetAddress::getHostAddress).toList();
    } catch (SocketException e) {
      LOG.debug("the addresses of this host cannot be listed", e);
    }
    return new BindException(
        "\""
            + template
            + "\" is not an address, interface or name of this host at the moment; it has "
            + present);
  }

  /**
   * A private address of this host. Prefers the default route, then IPv4, then the first interface.
   * A public address is never chosen.
   *
   * @param usable which addresses may be chosen
   */
  static Optional<InetAddress> privateAddress(Predicate<InetAddress> usable) throws IOException {
    return best(defaultRoute(), all(), usable);
  }

  static Optional<InetAddress> best(
      List<InetAddress> defaultRoute, List<InetAddress> all, Predicate<InetAddress> usable) {
    return all.stream()
        .filter(usable.and(LocalAddress::isPrivate))
        .min(
            Comparator.comparing((InetAddress address) -> !defaultRoute.contains(address))
                .thenComparing(address -> !(address instanceof Inet4Address)));
  }

  /**
   * The interface or CIDR block named in an argument of {@link #parse}; absent if it names neither.
   */
  public static Optional<String> network(String text) throws IOException {
    String host = HostAndPort.parseLocal(text, 0).host();
    boolean written =
        host.indexOf('/') >= 0
            || (host.matches("\\w[\\w.-]*") && NetworkInterface.getByName(host) != null);
    return written ? Optional.of(host) : Optional.empty();
  }

  /** As {@link #find}, but absent if the host has no such address at the moment. */
  static Optional<InetAddress> findPresent(String template) throws IOException {
    try {
      return Optional.of(find(template));
    } catch (BindException | IllegalArgumentException e) {
      LOG.debug("no address for {}", template, e);
      return Optional.empty();
    }
  }

  /** Whether this is a source address of the default route. */
  static boolean isOnDefaultRoute(InetAddress address) {
    return defaultRoute().contains(address);
  }

  static boolean isPrivate(InetAddress address) {
    return PRIVATE.stream().anyMatch(block -> block.contains(address));
  }

  /** The source addresses of the default routes. */
  private static List<InetAddress> defaultRoute() {
    List<InetAddress> from = new ArrayList<>();
    for (String farAway : FAR_AWAY) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(new InetSocketAddress(InetAddress.getByName(farAway), DISCARD_PORT));
        from.add(socket.getLocalAddress());
      } catch (IOException | UncheckedIOException e) {
        LOG.debug("no route to {}", farAway, e);
      }
    }
    return from;
  }

  /** All addresses of all interfaces that are up, in the order of the interfaces. */
  static List<InetAddress> all() throws SocketException {
    return NetworkInterface.networkInterfaces()
        .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
        .flatMap(LocalAddress::addresses)
        .toList();
  }

  private static Stream<InetAddress> addresses(NetworkInterface network) {
    try {
      return network.isUp() ? network.inetAddresses() : Stream.empty();
    } catch (IOException e) {
      LOG.debug("network interface {} cannot be read", network, e);
      return Stream.empty();
    }
  }
}
