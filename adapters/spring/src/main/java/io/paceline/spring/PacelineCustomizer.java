package io.paceline.spring;

import io.paceline.Paceline;

/**
 * A bean that adds what the properties do not cover, such as a source of seeds. It runs after the
 * properties are applied, at every start of the context and on its thread. A {@code SpringBootTest}
 * ignores it unless the test sets {@code paceline.join}.
 */
@FunctionalInterface
public interface PacelineCustomizer {
  /** Changes the builder. It must not start it. */
  void customize(Paceline.Builder builder);
}
