package io.paceline.consul;

import io.paceline.testing.Extended;
import java.io.IOException;

/** The same contract with a server in a container, as many users have theirs. */
@Extended
final class ConsulContainerTest extends ConsulInteropTest {
  @Override
  ConsulServer startServer() throws IOException {
    return ConsulServer.startContained();
  }
}
