package io.paceline.spring;

import io.paceline.Paceline;

/**
 * A bean that configures anything that the properties do not cover, such as a source of seeds. It
 * runs after the properties are applied, each time the context starts, on the thread that starts
 * the context. A {@code SpringBootTest} ignores it unless the test sets {@code paceline.join}.
 */
@FunctionalInterface
public interface PacelineCustomizer {
  /** Customizes the builder. Implementations must not start the node. */
  void customize(Paceline.Builder builder);
}
