package io.paceline.spring;

import io.paceline.catalog.HealthStatus;
import io.paceline.catalog.selection.Locality;
import io.paceline.catalog.selection.SelectionPolicy;
import io.paceline.catalog.selection.ServiceChooser;

/** The rules that {@code paceline.discovery.*} and {@code paceline.zone} describe. */
record PropertyRules(PacelineProperties properties) implements DiscoveryRules {
  @Override
  public ServiceChooser.Builder restrict(ServiceChooser.Builder chooser, String service) {
    SelectionPolicy.Builder policy = SelectionPolicy.DEFAULT.toBuilder();
    if (properties.discovery().onlyPassing()) {
      policy.worstHealth(HealthStatus.PASSING);
    }
    if (properties.discovery().preferZone()) {
      policy.locality(Locality.SAME_ZONE);
    }
    return chooser.policy(policy.build()).zone(properties.zone());
  }

  @Override
  public int order() {
    return properties.discovery().order();
  }
}
