package io.paceline.consul.merge;

import io.paceline.consul.read.ConsulNames;

/**
 * Decides which catalog is authoritative for a service (rule A1). Consul's ACLs control
 * registration and gossip has no ACLs, so a name that has appeared in Consul is served only from
 * Consul. Thread-safe.
 *
 * @param showsGossip whether any service comes from gossip
 */
record Ownership(boolean showsGossip, SharedServices shared, ConsulNames names) {
  /** The catalog that is authoritative for a service. */
  enum Owner {
    BOTH,
    CONSUL,
    GOSSIP,
    /** The owner is unknown because Consul's service names have not been loaded yet. */
    UNKNOWN
  }

  Owner of(String service) {
    if (shared.contains(service)) {
      return Owner.BOTH;
    }
    // Call isComplete() before contains(). Otherwise, if the name list arrived between the two
    // calls, a Consul service would be attributed to gossip.
    boolean complete = names.isComplete();
    if (!showsGossip || names.contains(service)) {
      return Owner.CONSUL;
    }
    return complete ? Owner.GOSSIP : Owner.UNKNOWN;
  }
}
