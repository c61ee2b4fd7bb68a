package io.paceline.gossip.internal.host;

/** Thrown when the configuration would expose an unsecured listener on a network address. */
public final class UnsafeBindException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public UnsafeBindException(String message) {
    super(message);
  }
}
