package io.paceline.gossip.internal.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.internal.message.PeerAddress;

/** Classifies a seed by how reliably its addresses belong to this cluster. */
public enum SeedKind {
  /**
   * A fixed IP address, which remains a seed even if it is reassigned to a member of another
   * cluster.
   */
  ADDRESS,
  /** A host name or seed provider that lists members of this cluster. */
  LIST,
  /** A seed provider that also lists members of other clusters. */
  SHARED_LIST;

  /** Classifies a seed of the form {@code HOST} or {@code HOST:PORT}. */
  static SeedKind ofHost(String seed) {
    return HostAndPort.parse(seed, PeerAddress.DEFAULT_PORT).isIpAddress() ? ADDRESS : LIST;
  }
}
