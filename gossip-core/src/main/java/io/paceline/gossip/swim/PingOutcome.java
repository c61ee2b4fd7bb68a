package io.paceline.gossip.swim;

/** Called once, to report whether a process acked a ping by its name. */
@FunctionalInterface
public interface PingOutcome {
  /**
   * The ping is over.
   *
   * @param acked false if no ack came in time
   */
  void accept(long nowNanos, boolean acked);
}
