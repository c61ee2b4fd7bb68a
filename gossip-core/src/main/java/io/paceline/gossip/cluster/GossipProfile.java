package io.paceline.gossip.cluster;

/**
 * The timing of gossip and failure detection (Serf: {@code -profile}). All members of a cluster
 * must use the same profile.
 */
public enum GossipProfile {
  /** The timing for a local network, which Serf and Consul use by default: one probe per second. */
  LAN,
  /** The timing for a single cluster with long round trips: one probe every five seconds. */
  WAN,
  /** The timing for a single host, for development and tests. */
  LOCAL
}
