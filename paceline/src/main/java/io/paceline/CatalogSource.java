package io.paceline;

/**
 * Selects the catalog that a member with Consul answers from. The member registers its services in
 * both catalogs, whichever it reads.
 */
public enum CatalogSource {
  /** Instances come only from gossip. */
  GOSSIP,
  /** Other members' instances come only from Consul, so Consul's ACLs protect every answer. */
  CONSUL,
  /**
   * Instances come from Consul. If an outage leaves a service unknown, they come from gossip
   * instead, and are marked as stale. During an outage, any member of the cluster can therefore
   * offer an instance that Consul's ACLs would reject.
   */
  CONSUL_THEN_GOSSIP
}
