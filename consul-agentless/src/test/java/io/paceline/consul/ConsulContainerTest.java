package io.paceline.consul;

import io.paceline.testing.Extended;
import java.io.IOException;

/** Runs the same contract against a server in a container, which is a common setup. */
@Extended
final class ConsulContainerTest extends ConsulInteropTest {
  @Override
  ConsulServer startServer() throws IOException {
    return ConsulServer.startContained();
  }
}
