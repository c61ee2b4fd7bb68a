package io.paceline.simulator.check;

/** An invariant of the protocol was violated. The message names it, the time and the node. */
public final class InvariantBroken extends AssertionError {
  private static final long serialVersionUID = 1L;

  public InvariantBroken(String message) {
    super(message);
  }

  public InvariantBroken(String message, Throwable cause) {
    super(message, cause);
  }
}
