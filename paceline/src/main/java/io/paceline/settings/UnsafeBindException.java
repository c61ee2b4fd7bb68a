package io.paceline.settings;

/** An address that must not be listened on without protection. */
public final class UnsafeBindException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public UnsafeBindException(String message) {
    super(message);
  }
}
