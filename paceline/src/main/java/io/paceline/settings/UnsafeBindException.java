package io.paceline.settings;

/** Thrown if listening on an address without protection would be unsafe. */
public final class UnsafeBindException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public UnsafeBindException(String message) {
    super(message);
  }
}
