package io.paceline.consul;

import io.paceline.testing.Interop;
import java.io.IOException;

/** The same contract with a server in a container, as many users have theirs. */
@Interop
final class ConsulContainerTest extends ConsulInteropTest {
  @Override
  ConsulServer startServer() throws IOException {
    return ConsulServer.startContained();
  }
}
