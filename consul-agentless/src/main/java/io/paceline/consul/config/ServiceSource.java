package io.paceline.consul.config;

/** Selects the source of service instances for a member that uses Consul. */
public enum ServiceSource {
  /** Instances come only from gossip. */
  GOSSIP,
  /** Instances come only from Consul. */
  CONSUL,
  /**
   * A service that Consul knows comes from Consul, and any other service from gossip. A service
   * that is configured to be merged has the instances of both.
   */
  BOTH
}
