package io.paceline.gossip;

/**
 * Thrown when the configuration would expose an unsecured listener to other hosts or users. The
 * message names the settings that secure it or accept the risk.
 */
public final class UnsafeBindException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public UnsafeBindException(String message) {
    super(message);
  }
}
