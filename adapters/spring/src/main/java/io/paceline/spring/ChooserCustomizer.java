package io.paceline.spring;

import io.paceline.catalog.balancer.ServiceChooser;

/**
 * A bean that changes how the application's load-balanced calls choose an instance. For example, it
 * can add a listener, set which responses count as errors, or switch ejection off. It runs after
 * the properties are applied, before the first call to each service, and again after a restart of
 * the context. It does not affect the discovery clients.
 */
@FunctionalInterface
public interface ChooserCustomizer {
  /** Customizes the chooser builder for the named service. */
  void customize(String service, ServiceChooser.Builder builder);
}
