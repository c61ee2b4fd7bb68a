package io.paceline;

/**
 * Selects the catalog that a member with Consul answers from. The member registers its services in
 * both catalogs, whichever it reads.
 */
public enum CatalogSource {
  /** Instances come only from gossip. */
  GOSSIP,
  /** Instances come only from Consul. */
  CONSUL
}
