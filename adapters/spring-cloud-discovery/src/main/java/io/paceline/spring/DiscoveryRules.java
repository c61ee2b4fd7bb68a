package io.paceline.spring;

import io.paceline.catalog.selection.ServiceChooser;

/**
 * What the load balancer needs to know about the discovery client that reads the node's catalog.
 * Each of the two adapters defines one bean from its own properties. Thread-safe.
 */
public interface DiscoveryRules {
  /** Restricts the chooser of a service to the instances that the discovery client returns. */
  ServiceChooser.Builder restrict(ServiceChooser.Builder chooser, String service);

  /** The order of the discovery client. A client with a lower order replaces Paceline's choice. */
  int order();
}
