package io.paceline.internal.seeds;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.validation.RequiredLibraries;
import io.paceline.dns.internal.resolve.SrvLookup;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.node.SeedForm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** Gets seeds from the targets and ports of SRV records. Immutable. */
final class SrvSeeds implements SeedProvider {
  private static final String PREFIX = SeedForm.SRV.prefix();

  private static final int DNS_PORT = 53;

  private final String text;
  private final SrvLookup lookup;

  /** Creates a provider from {@code NAME} or {@code NAME@SERVER[:PORT]}. */
  SrvSeeds(String text) {
    RequiredLibraries.of("the seed " + PREFIX + text).requireDnsjava();
    this.text = text;
    String[] parts = text.split("@", 2);
    if (!parts[0].matches("\\w[\\w.-]*")) {
      throw new IllegalArgumentException(
          "seed \"" + PREFIX + text + "\" must be srv:NAME or srv:NAME@SERVER[:PORT]");
    }
    Optional<String> server = parts.length == 2 ? Optional.of(parts[1]) : Optional.empty();
    lookup = new SrvLookup(parts[0], server.map(address -> HostAndPort.parse(address, DNS_PORT)));
  }

  @Override
  public List<String> seeds(InetSocketAddress self) throws IOException, InterruptedException {
    return lookup.targets().stream().map(HostAndPort::toString).toList();
  }

  @Override
  public String name() {
    return PREFIX + text;
  }
}
