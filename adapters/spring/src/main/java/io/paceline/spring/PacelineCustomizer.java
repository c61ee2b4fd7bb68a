package io.paceline.spring;

import io.paceline.Paceline;

/**
 * A bean for configuring options that have no property, such as a custom seed source. It runs on
 * the startup thread each time the context starts, after the properties are applied. A {@code
 * SpringBootTest} ignores it unless the test sets {@code paceline.join}.
 */
@FunctionalInterface
public interface PacelineCustomizer {
  /** Customizes the builder. Implementations must not start the node. */
  void customize(Paceline.Builder builder);
}
