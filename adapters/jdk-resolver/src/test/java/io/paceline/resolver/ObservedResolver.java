package io.paceline.resolver;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.util.List;
import java.util.stream.Stream;

/**
 * The catalog's resolver with a built-in resolver that records its lookups. A test class that named
 * the JDK 18 types itself would fail to load on JDK 17, before it could be skipped.
 */
final class ObservedResolver {
  private final InetAddressResolver names;

  /**
   * A resolver for these domains.
   *
   * @param passedOn receives the lookups delegated to the built-in resolver
   */
  ObservedResolver(ServedDomains domains, List<String> passedOn) {
    names = new CatalogNames(domains, new Builtin(passedOn));
  }

  List<String> addressesOf(String host, int characteristics) throws UnknownHostException {
    return names
        .lookupByName(host, InetAddressResolver.LookupPolicy.of(characteristics))
        .map(InetAddress::getHostAddress)
        .toList();
  }

  String nameOf(byte[] address) throws UnknownHostException {
    return names.lookupByAddress(address);
  }

  private record Builtin(List<String> passedOn) implements InetAddressResolver {
    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
        throws UnknownHostException {
      passedOn.add(host);
      if (host.startsWith("unknown.")) {
        throw new UnknownHostException(host);
      }
      return Stream.of(InetAddress.getByAddress(host, new byte[] {(byte) 192, 0, 2, 1}));
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
      passedOn.add(InetAddress.getByAddress(address).getHostAddress());
      return "reverse.example";
    }
  }
}
