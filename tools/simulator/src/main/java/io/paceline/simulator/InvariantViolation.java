package io.paceline.simulator;

/**
 * Thrown when a protocol invariant is violated. The message names the invariant, the time and the
 * node.
 */
public final class InvariantViolation extends AssertionError {
  private static final long serialVersionUID = 1L;

  public InvariantViolation(String message) {
    super(message);
  }

  public InvariantViolation(String message, Throwable cause) {
    super(message, cause);
  }
}
