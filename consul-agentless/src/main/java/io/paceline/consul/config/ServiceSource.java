package io.paceline.consul.config;

/** Selects the source of service instances for a member that uses Consul. */
public enum ServiceSource {
  /** Instances come only from gossip. */
  GOSSIP,
  /** Instances come only from Consul. */
  CONSUL,
  /**
   * Instances come from Consul if Consul knows the service, and from gossip otherwise. A service
   * that is configured to be merged gets instances from both sources.
   */
  BOTH
}
