package io.paceline.internal.seeds;

import static java.util.Objects.requireNonNull;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.validation.RequiredLibraries;
import io.paceline.dns.internal.mdns.LinkMembers;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.node.SeedForm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Uses mDNS to discover members on the advertised address's local link, regardless of their
 * cluster. A provider must not be shared between nodes.
 */
public final class MdnsSeeds implements SeedProvider {
  private static final String NAME = SeedForm.MDNS.prefix();

  private volatile @Nullable LinkMembers members;

  MdnsSeeds() {
    RequiredLibraries.of("the seed " + NAME).requireDnsjava();
  }

  /** Connects this provider to the member's responder. Call it before gossip starts. */
  public LinkMembers attach(Supplier<InetSocketAddress> advertised) {
    LinkMembers attached = new LinkMembers(advertised);
    members = attached;
    return attached;
  }

  @Override
  public List<String> seeds(InetSocketAddress self) throws IOException, InterruptedException {
    return requireNonNull(members).find(self).stream().map(HostAndPort::toString).toList();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean listsOtherClusters() {
    return true;
  }
}
