package io.paceline.spring;

import io.paceline.catalog.balancer.ServiceChooser;

/** The rules that {@code paceline.discovery.*} and {@code paceline.zone} describe. */
record DiscoveryRules(PacelineProperties properties) {
  /** Restricts a chooser to the instances that the discovery clients return. */
  ServiceChooser.Builder restrict(ServiceChooser.Builder chooser) {
    if (properties.discovery().preferZone()) {
      chooser.zone(properties.zone());
    }
    return chooser.onlyPassing(properties.discovery().onlyPassing());
  }

  /** Returns the discovery client's order. Clients with a lower order take precedence. */
  int order() {
    return properties.discovery().order();
  }
}
