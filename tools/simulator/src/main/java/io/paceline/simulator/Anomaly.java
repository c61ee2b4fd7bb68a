package io.paceline.simulator;

/** A way in which a node temporarily stops processing messages (Lifeguard, section V-D). */
public enum Anomaly {
  /**
   * The paper's: sending and receiving block. The node runs until it blocks on a probe. Afterwards
   * its overdue timers run before it reads anything, because memberlist's expire during the block.
   */
  BLOCKED,

  /**
   * The host's network holds back all messages. Every timer runs on time, so the clock tells the
   * engine nothing.
   */
  DELAYED,

  /**
   * The process stops, as in a garbage collection. Afterwards it reads its sockets before its
   * timers run, as the real driver does.
   */
  PAUSED;

  /** Begins this anomaly at a running node. */
  public void begin(VirtualNode node) {
    if (this == PAUSED) {
      node.pause();
    } else {
      node.process().backlog().hold(this == BLOCKED);
    }
  }

  /** Ends it. */
  public void end(VirtualNode node) {
    if (this == PAUSED) {
      node.resume();
    } else {
      node.process().backlog().release();
    }
  }
}
