package io.paceline.consul.config;

/** Where the instances in the catalog of a member that uses Consul come from. */
public enum ServiceSource {
  /** They come only from gossip. */
  GOSSIP,
  /** They come only from Consul. */
  CONSUL,
  /** A service that Consul knows comes from Consul, unless it is merged; others from gossip. */
  BOTH
}
