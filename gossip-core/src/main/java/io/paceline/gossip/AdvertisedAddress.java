package io.paceline.gossip;

import io.paceline.gossip.message.PeerAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address to advertise: the configured one, otherwise the bound one. A node bound to a
 * wildcard advertises a private address of this host, as memberlist does. A public address is never
 * chosen automatically.
 */
final class AdvertisedAddress {
  private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddress.class);

  private AdvertisedAddress() {}

  /**
   * @param bound the bound address; its port replaces a configured port 0
   * @param allowed the addresses that the allow-list accepts
   * @throws IOException if an address must be detected and this host has no usable one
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
    List<InetAddress> candidates = LocalAddress.all();
    InetAddress chosen =
        find(bound, allowed)
            .orElseThrow(
                () ->
                    new IOException(
                        "bound to all addresses, but this host has no usable private address: "
                            + candidates
                            + "; configure an address to advertise"));
    LOG.info("bound to all addresses, advertising {} out of {}", chosen, candidates);
    return new PeerAddress(chosen, bound.getPort());
  }

  /**
   * The address to advertise if none is configured.
   *
   * @param bound the wildcard address that was bound
   */
  static Optional<InetAddress> find(InetSocketAddress bound, Predicate<InetAddress> allowed)
      throws IOException {
    return LocalAddress.privateAddress(allowed.and(address -> isReached(address, bound)));
  }

  /** The IPv6 wildcard also accepts IPv4, but not vice versa. */
  private static boolean isReached(InetAddress address, InetSocketAddress wildcard) {
    return address instanceof Inet4Address || !(wildcard.getAddress() instanceof Inet4Address);
  }
}
