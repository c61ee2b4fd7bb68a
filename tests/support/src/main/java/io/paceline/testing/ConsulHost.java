package io.paceline.testing;

import java.io.IOException;

/** The environment that runs a {@link ConsulProcess}: a local process or a container. */
interface ConsulHost {
  /** Returns the host and port of the HTTP API. */
  String http();

  /** Returns the address that other agents use to join this agent's LAN pool. */
  String gossip();

  boolean isRunning();

  String log();

  /** Suspends Consul until it is resumed. To its peers, this looks like a machine crash. */
  void pause() throws IOException;

  void resume() throws IOException;

  /** Kills Consul immediately, as SIGKILL does. */
  void kill();

  /** Stops Consul and cleans up. */
  void close();
}
