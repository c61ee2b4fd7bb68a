package io.paceline.common;

import java.io.IOException;

/**
 * Thrown when a key, token or certificate file cannot be used. The message names the file, and
 * never shows its content.
 */
public final class KeyFileException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public KeyFileException(String message) {
    super(message);
  }
}
