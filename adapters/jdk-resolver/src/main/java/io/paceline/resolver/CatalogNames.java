package io.paceline.resolver;

import io.paceline.catalog.ServiceEntry;
import io.paceline.catalog.selection.Selection;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Resolves names in a served domain from its catalog, and delegates all other lookups to the JVM's
 * built-in resolver. It runs on the caller's thread and blocks only if an instance's address is a
 * host name, or for a second at most if the catalog is about to learn the service.
 *
 * <p>A name in a served domain is never delegated, even if it is unknown, because it would leak to
 * external DNS servers.
 */
final class CatalogNames implements InetAddressResolver {
  private final ServedDomains domains;
  private final InetAddressResolver builtin;

  CatalogNames(ServedDomains domains, InetAddressResolver builtin) {
    this.domains = domains;
    this.builtin = builtin;
  }

  @Override
  public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
      throws UnknownHostException {
    Optional<ServedDomain> domain = domains.domainOf(host);
    if (domain.isEmpty()) {
      return builtin.lookupByName(host, policy);
    }
    Selection selection = domain.get().instances(host);
    if (selection.isUnknown()) {
      throw new UnknownHostException(
          host + ": Temporary failure in name resolution: " + selection.freshness().reason());
    }
    List<ServiceEntry> instances =
        selection.shuffled(Integer.MAX_VALUE, ThreadLocalRandom.current());
    if (instances.isEmpty()) {
      throw new UnknownHostException(host + ": the catalog has no healthy instance");
    }
    List<InetAddress> addresses = addresses(host, instances, policy.characteristics());
    if (addresses.isEmpty()) {
      throw new UnknownHostException(host + ": no instance has an address of the requested family");
    }
    return addresses.stream();
  }

  @Override
  public String lookupByAddress(byte[] address) throws UnknownHostException {
    return builtin.lookupByAddress(address);
  }

  private List<InetAddress> addresses(String host, List<ServiceEntry> instances, int wanted)
      throws UnknownHostException {
    Set<InetAddress> addresses = new LinkedHashSet<>(); // several instances may share a host
    for (ServiceEntry instance : instances) {
      for (InetAddress address : addressesOf(instance.address(), wanted)) {
        if (isWanted(address, wanted)) {
          addresses.add(InetAddress.getByAddress(host, address.getAddress()));
        }
      }
    }
    List<InetAddress> ordered = new ArrayList<>(addresses);
    order(ordered, wanted);
    return ordered;
  }

  /** Host names go to the built-in resolver, so there is no recursion. */
  private List<InetAddress> addressesOf(String address, int wanted) {
    try {
      return looksNumeric(address)
          ? List.of(InetAddress.getByName(address))
          : builtin.lookupByName(address, LookupPolicy.of(wanted)).toList();
    } catch (UnknownHostException e) {
      return List.of(); // the other instances remain usable
    }
  }

  private static boolean looksNumeric(String address) {
    return address.indexOf(':') >= 0
        || address.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
  }

  private static boolean isWanted(InetAddress address, int wanted) {
    int family = address instanceof Inet4Address ? LookupPolicy.IPV4 : LookupPolicy.IPV6;
    return (wanted & family) != 0;
  }

  /** A stable sort: within a family the order is the selection's. */
  private static void order(List<InetAddress> addresses, int wanted) {
    Comparator<InetAddress> ipv4First = Comparator.comparing(a -> !(a instanceof Inet4Address));
    if ((wanted & LookupPolicy.IPV4_FIRST) != 0) {
      addresses.sort(ipv4First);
    } else if ((wanted & LookupPolicy.IPV6_FIRST) != 0) {
      addresses.sort(ipv4First.reversed());
    }
  }
}
