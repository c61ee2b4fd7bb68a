package io.paceline.testing;

import java.io.IOException;

/** What a {@link ConsulProcess} runs in: a process of this machine, or a container. */
interface ConsulHost {
  /** Host and port at which its HTTP API is reached. */
  String http();

  /** The address at which other agents join its LAN pool. */
  String gossip();

  boolean isRunning();

  String log();

  /** Freezes it until it is resumed, which looks like a machine crash. */
  void pause() throws IOException;

  void resume() throws IOException;

  /** Ends it as SIGKILL does. */
  void kill();

  /** Stops it and cleans up. */
  void close();
}
