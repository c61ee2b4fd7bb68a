package io.paceline.gossip.internal.node;

import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.host.Cidr;
import io.paceline.gossip.internal.host.LocalAddress;
import io.paceline.gossip.internal.message.PeerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address to advertise. Uses the configured address if there is one, and the bind
 * address otherwise. As in memberlist, a node bound to a wildcard address advertises one of the
 * host's private addresses. A public address is never chosen automatically.
 */
final class AdvertisedAddress {
  private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddress.class);

  /**
   * The ranges that are not routed on the Internet (RFC 6890). The list contains the ranges from
   * go-sockaddr, plus 240.0.0.0/4, which some Kubernetes clusters use for their pods.
   */
  private static final List<Cidr> PRIVATE =
      Stream.of(
              "10.0.0.0/8",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "100.64.0.0/10",
              "198.18.0.0/15",
              "240.0.0.0/4",
              "fc00::/7")
          .map(Cidr::parse)
          .toList();

  /**
   * The addresses of a DNS root server, used only to look up the default route. No packets are sent
   * to them.
   */
  private static final List<String> FAR_AWAY = List.of("198.41.0.4", "2001:503:ba3e::2:30");

  private static final int DISCARD_PORT = 9;

  private AdvertisedAddress() {}

  /**
   * Chooses the address to advertise.
   *
   * @param bound the bound address; its port is used if the configured port is 0
   * @param allowed tests whether an address is on the allow-list
   * @throws IOException if auto-detection is needed and this host has no usable address
   */
  static PeerAddress choose(
      Optional<InetSocketAddress> configured,
      InetSocketAddress bound,
      Predicate<InetAddress> allowed)
      throws IOException {
    if (configured.isPresent()) {
      return PeerAddress.of(configured.get()).withDefaultPort(bound.getPort());
    }
    if (!bound.getAddress().isAnyLocalAddress()) {
      return PeerAddress.of(bound);
    }
    List<String> candidates = LocalAddress.all().stream().map(DisplayText::of).toList();
    InetAddress chosen =
        find(bound, allowed)
            .orElseThrow(
                () ->
                    new IOException(
                        "bound to all addresses, but this host has no usable private address: "
                            + candidates
                            + "; set 'advertise' to the address at which peers reach it, or"
                            + " set 'bind' to 127.0.0.1 if all members run on this host"));
    LOG.info(
        "bound to all addresses; advertising {}, chosen from {}",
        DisplayText.of(chosen),
        candidates);
    return new PeerAddress(chosen, bound.getPort());
  }

  /**
   * Returns the address to advertise if none is configured.
   *
   * @param bound the wildcard address that was bound
   */
  static Optional<InetAddress> find(InetSocketAddress bound, Predicate<InetAddress> allowed)
      throws IOException {
    return best(
        defaultRoute(), LocalAddress.all(), allowed.and(address -> isReached(address, bound)));
  }

  /**
   * Returns whether a socket bound to the wildcard receives traffic for the address. The IPv6
   * wildcard also accepts IPv4, but not vice versa.
   */
  private static boolean isReached(InetAddress address, InetSocketAddress wildcard) {
    return address instanceof Inet4Address || !(wildcard.getAddress() instanceof Inet4Address);
  }

  /**
   * Returns the best usable private address. Addresses on the default route rank first, then IPv4
   * addresses; ties are broken by interface order.
   */
  static Optional<InetAddress> best(
      List<InetAddress> defaultRoute, List<InetAddress> all, Predicate<InetAddress> usable) {
    return all.stream()
        .filter(usable.and(AdvertisedAddress::isPrivate))
        .min(
            Comparator.comparing((InetAddress address) -> !defaultRoute.contains(address))
                .thenComparing(address -> !(address instanceof Inet4Address)));
  }

  /** Returns whether the default route uses the given address as its source address. */
  static boolean isOnDefaultRoute(InetAddress address) {
    return defaultRoute().contains(address);
  }

  private static boolean isPrivate(InetAddress address) {
    return PRIVATE.stream().anyMatch(block -> block.contains(address));
  }

  /** Returns the source addresses of the default routes. */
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
}
