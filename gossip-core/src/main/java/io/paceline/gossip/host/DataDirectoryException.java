package io.paceline.gossip.host;

import java.io.IOException;

/**
 * Thrown when a node cannot use its data directory. The message names the directory, the reason and
 * what to do.
 */
public final class DataDirectoryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean inUse;

  /** Creates an exception with the given message; see {@link #isInUse} for the flag. */
  public DataDirectoryException(String message, boolean inUse) {
    super(message);
    this.inUse = inUse;
  }

  /** Returns whether another node has locked the directory, so that a retry may succeed. */
  public boolean isInUse() {
    return inUse;
  }
}
