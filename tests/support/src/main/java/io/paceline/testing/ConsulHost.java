package io.paceline.testing;

import java.io.IOException;

/** The environment that runs a {@link ConsulProcess}: a local process or a container. */
interface ConsulHost {
  /** Returns the host and port of the HTTP API. */
  String http();

  /** The address at which other agents join its LAN pool. */
  String gossip();

  boolean isRunning();

  String log();

  /** Freezes it until it is resumed, which looks like a machine crash. */
  void pause() throws IOException;

  void resume() throws IOException;

  /** Kills Consul immediately, as SIGKILL does. */
  void kill();

  /** Stops it and cleans up. */
  void close();
}
