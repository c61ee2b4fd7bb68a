package io.paceline.service;

/**
 * An instance together with its node, as a catalog shows it (Consul's service entry).
 *
 * @param instance the owner's description
 * @param node the node that it lives on
 * @param suspicion whether the owner is currently suspected
 */
public record ServiceEntry(ServiceInstance instance, NodeEntry node, Suspicion suspicion) {
  /** An entry whose owner is not suspected. */
  public ServiceEntry(ServiceInstance instance, NodeEntry node) {
    this(instance, node, Suspicion.NONE);
  }

  /** Whether the owner is suspected. */
  public boolean suspect() {
    return suspicion != Suspicion.NONE;
  }

  /** Where to reach it: the instance's own address, else its node's. */
  public String address() {
    return instance.address().isEmpty() ? node.address() : instance.address();
  }
}
