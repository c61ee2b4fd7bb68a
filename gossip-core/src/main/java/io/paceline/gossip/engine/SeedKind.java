package io.paceline.gossip.engine;

import io.paceline.catalog.HostAndPort;
import io.paceline.gossip.message.PeerAddress;

/**
 * The kind of a seed, which decides how far its addresses can be trusted to belong to this cluster.
 */
public enum SeedKind {
  /** The seed is an IP address, so it stays listed even after another cluster has taken it over. */
  ADDRESS,
  /** A host name or a provider, which lists members of this cluster. */
  LIST,
  /** A provider that lists the members of other clusters too. */
  SHARED_LIST;

  /** Returns the kind of a seed that is written {@code HOST} or {@code HOST:PORT}. */
  static SeedKind ofHost(String seed) {
    return HostAndPort.parse(seed, PeerAddress.DEFAULT_PORT).isIpAddress() ? ADDRESS : LIST;
  }
}
