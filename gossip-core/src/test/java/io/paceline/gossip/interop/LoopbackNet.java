package io.paceline.gossip.interop;

import java.util.concurrent.ThreadLocalRandom;

/**
 * A range within 127.0.0.0/8 that no other test uses. Each member gets its own address, so they can
 * all listen on the default port.
 */
final class LoopbackNet {
  private final String prefix =
      "127."
          + ThreadLocalRandom.current().nextInt(64, 250)
          + "."
          + ThreadLocalRandom.current().nextInt(1, 250)
          + ".";

  private int last;

  String nextIp() {
    return prefix + ++last;
  }
}
