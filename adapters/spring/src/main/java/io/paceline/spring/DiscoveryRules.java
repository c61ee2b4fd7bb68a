package io.paceline.spring;

import io.paceline.catalog.ServiceCatalog;
import io.paceline.catalog.ServiceFilter;
import io.paceline.catalog.balancer.ServiceChooser;
import io.paceline.common.internal.validation.Names;
import java.util.Locale;

/** The discovery rules: {@code paceline.discovery.*}, {@code paceline.zone} and Consul's tags. */
record DiscoveryRules(PacelineProperties properties, QueryTags tags) {
  /** Returns a builder with the configured tags, zone preference and health filter. */
  ServiceChooser.Builder chooser(ServiceCatalog catalog, String service) {
    ServiceChooser.Builder chooser = ServiceChooser.builder(catalog, service);
    tags.of(service).forEach(tag -> chooser.filter(ServiceFilter.tag(tag)));
    if (properties.discovery().preferZone()) {
      chooser.zone(properties.zone());
    }
    return chooser.onlyPassing(properties.discovery().onlyPassing());
  }

  /** Returns the service ID that an instance of the service reports to Spring. */
  String serviceId(String service) {
    return properties.discovery().upperCaseServiceIds()
        ? service.toUpperCase(Locale.ROOT)
        : service;
  }

  /** Returns the name under which the service is listed. Eureka lists names in lower case. */
  String listedName(String service) {
    return properties.discovery().upperCaseServiceIds() ? Names.lowerCase(service) : service;
  }

  /** Returns the discovery client's order. Clients with a lower order take precedence. */
  int order() {
    return properties.discovery().order();
  }
}
