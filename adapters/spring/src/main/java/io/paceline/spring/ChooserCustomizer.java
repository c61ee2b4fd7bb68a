package io.paceline.spring;

import io.paceline.catalog.balancer.ServiceChooser;

/**
 * A bean that customizes how the application's load-balanced calls choose an instance. For example,
 * it can add a listener, define which responses count as errors, or disable ejection. It runs
 * before the first call to each service, once the properties have been applied, and runs again
 * after a context restart. It does not affect the discovery clients.
 */
@FunctionalInterface
public interface ChooserCustomizer {
  /** Customizes the chooser builder for the named service. */
  void customize(String service, ServiceChooser.Builder builder);
}
