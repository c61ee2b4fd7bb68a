package io.paceline.testkit.spring;

import io.paceline.Paceline;
import io.paceline.spring.PacelineCustomizer;
import io.paceline.testkit.TestCluster;

/** Prepares the application's node for the clusters of the tests. */
final class IsolatingCustomizer implements PacelineCustomizer {
  @Override
  public void customize(Paceline.Builder builder) {
    TestCluster.isolate(builder);
  }
}
