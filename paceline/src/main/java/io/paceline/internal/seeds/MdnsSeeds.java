package io.paceline.internal.seeds;

import io.paceline.catalog.HostAndPort;
import io.paceline.common.internal.validation.RequiredLibraries;
import io.paceline.dns.internal.mdns.LinkMembers;
import io.paceline.gossip.cluster.SeedProvider;
import io.paceline.gossip.internal.node.SeedForm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Uses mDNS to discover members on the advertised address's local link, regardless of their
 * cluster. A provider must not be shared between nodes.
 */
final class MdnsSeeds implements SeedProvider {
  private static final String NAME = SeedForm.MDNS.prefix();

  private @Nullable LinkMembers link; // guarded by this

  MdnsSeeds() {
    RequiredLibraries.of("the seed " + NAME).requireDnsjava();
  }

  @Override
  public List<String> seeds(InetSocketAddress self) throws IOException, InterruptedException {
    return publish(self).find().stream().map(HostAndPort::toString).toList();
  }

  private synchronized LinkMembers publish(InetSocketAddress self)
      throws IOException, InterruptedException {
    // Don't publish an mDNS record after the node has stopped, because it would never be withdrawn.
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (link == null || !link.self().equals(self)) {
      onStop();
      link = new LinkMembers(self);
    }
    return link;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean listsOtherClusters() {
    return true;
  }

  @Override
  public synchronized void onStop() {
    if (link != null) {
      link.close();
      link = null;
    }
  }
}
