package io.paceline.gossip;

import java.io.IOException;

/**
 * Thrown when a node cannot use its data directory. The message includes the directory, the cause
 * and a suggested fix.
 */
public final class DataDirectoryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean inUse;

  /**
   * Creates an exception with the given message. See {@link #isInUse} for the meaning of {@code
   * inUse}.
   */
  public DataDirectoryException(String message, boolean inUse) {
    super(message);
    this.inUse = inUse;
  }

  /** Returns whether another node has locked the directory, in which case a retry may succeed. */
  public boolean isInUse() {
    return inUse;
  }
}
