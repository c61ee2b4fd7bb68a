package io.paceline.gossip.cluster;

/**
 * Timing presets for gossip and failure detection (Serf: {@code -profile}). All members of a
 * cluster must use the same profile.
 */
public enum GossipProfile {
  /**
   * Tuned for local networks, with one probe per second. This is the default in Serf and Consul.
   */
  LAN,
  /** Tuned for a cluster that spans high-latency links, with one probe every five seconds. */
  WAN,
  /** Tuned for development and testing on a single host. */
  LOCAL
}
