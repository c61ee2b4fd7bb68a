package io.paceline.spring;

import io.paceline.catalog.balancer.ServiceChooser;

/** The discovery rules configured by {@code paceline.discovery.*} and {@code paceline.zone}. */
record DiscoveryRules(PacelineProperties properties) {
  /** Applies the configured zone preference and health filter to a chooser. */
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
