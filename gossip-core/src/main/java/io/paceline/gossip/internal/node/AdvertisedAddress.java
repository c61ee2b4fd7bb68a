package io.paceline.gossip.internal.node;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.net.HostAddress;
import io.paceline.gossip.internal.message.PeerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the rule of {@link HostAddress} for as long as a wildcard-bound node runs, because a seed
 * may resolve only later, and a VPN may come up after the node has started. Not thread-safe.
 */
final class AdvertisedAddress {
  /** Limits the route lookups for a seed that lists a whole cluster. */
  private static final int MAX_DESTINATIONS = 8;

  private final Map<String, List<InetAddress>> bySeed = new LinkedHashMap<>();
  private List<InetAddress> otherHosts = List.of();

  /**
   * Whether the address was chosen by a route. Its replacement must be too, or unplugging a cable
   * would move the node to a container bridge that no peer can reach.
   */
  private boolean routed;

  /**
   * Chooses the first address. May block briefly to resolve names.
   *
   * @param seeds the configured seeds, each as {@code HOST:PORT}
   * @param others the hosts whose routes count if no seed has one
   * @return empty if this host has no usable address yet
   */
  Optional<InetAddress> first(HostAddress host, List<String> seeds, List<InetAddress> others)
      throws IOException {
    Map<String, List<InetAddress>> resolved =
        HostAddress.resolve(seeds.stream().map(AdvertisedAddress::hostOf).toList());
    for (String seed : seeds) {
      track(seed);
      onResolved(seed, resolved.getOrDefault(hostOf(seed), List.of()));
    }
    setOtherHosts(others);
    return choose(host);
  }

  private static String hostOf(String seed) {
    return HostAndPort.parse(seed, PeerAddress.DEFAULT_PORT).host();
  }

  /** Replaces the hosts whose routes count if no seed has one. */
  void setOtherHosts(List<InetAddress> others) {
    otherHosts = others.stream().limit(MAX_DESTINATIONS).toList();
  }

  /** Takes the route to a seed into account from now on. */
  void track(String seed) {
    bySeed.putIfAbsent(seed, List.of());
  }

  /** Updates a followed seed. A failed lookup keeps its earlier addresses. */
  void onResolved(String seed, List<InetAddress> addresses) {
    if (!addresses.isEmpty()) {
      bySeed.replace(seed, sample(addresses));
    }
  }

  /**
   * Keeps the same few addresses in whatever order they are listed. Otherwise a DNS server that
   * rotates its records could move the node between two networks with each lookup.
   */
  private static List<InetAddress> sample(List<InetAddress> addresses) {
    List<InetAddress> lowest =
        addresses.stream()
            .distinct()
            .sorted(
                Comparator.comparingInt((InetAddress ip) -> ip.getAddress().length)
                    .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned))
            .limit(MAX_DESTINATIONS)
            .toList();
    return addresses.stream().filter(lowest::contains).distinct().toList();
  }

  /**
   * Returns the address to advertise now, which is the current one if that still fits the rule.
   * Returns empty if the host has lost it, and has no replacement.
   */
  Optional<InetAddress> next(HostAddress host, InetAddress current) throws IOException {
    List<InetAddress> sources = sources(host);
    if ((sources.isEmpty() ? host.candidates() : sources).contains(current)) {
      return Optional.of(current);
    }
    return choose(host);
  }

  private Optional<InetAddress> choose(HostAddress host) throws IOException {
    Optional<InetAddress> byRoute =
        Stream.concat(sources(host).stream(), host.onDefaultRoute().stream()).findFirst();
    // A link-local address is a fallback: it may replace any address, and any may replace it.
    routed |= byRoute.isPresent() && host.isRoutable();
    boolean needsRoute = routed && host.isRoutable();
    return byRoute.isPresent() || needsRoute || host.candidates().isEmpty()
        ? byRoute
        : Optional.of(host.guess());
  }

  private List<InetAddress> sources(HostAddress host) {
    List<InetAddress> sources =
        host.toward(bySeed.values().stream().flatMap(List::stream).toList());
    return sources.isEmpty() ? host.toward(otherHosts) : sources;
  }
}
