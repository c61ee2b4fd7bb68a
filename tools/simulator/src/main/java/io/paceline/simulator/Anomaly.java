package io.paceline.simulator;

/** A way in which a node temporarily stops processing messages (Lifeguard, section V-D). */
public enum Anomaly {
  /**
   * Sending and receiving block, as in the paper. The node runs until it blocks on a probe. When
   * the anomaly ends, overdue timers fire before any input is read, as they do in memberlist.
   */
  BLOCKED,

  /** The network delays all messages. Timers fire on time, so the engine cannot detect a stall. */
  DELAYED,

  /**
   * The process stops, as in a garbage collection. Afterwards it reads its sockets before its
   * timers run, as the real driver does.
   */
  PAUSED;

  /** Starts this anomaly on a running node. */
  public void begin(VirtualNode node) {
    if (this == PAUSED) {
      node.pause();
    } else {
      node.process().backlog().hold(this == BLOCKED);
    }
  }

  /** Ends this anomaly on the node. */
  public void end(VirtualNode node) {
    if (this == PAUSED) {
      node.resume();
    } else {
      node.process().backlog().release();
    }
  }
}
