package io.paceline.gossip;

import io.paceline.files.FileProblem;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A node cannot use its data directory. The message names the directory, the reason and what to do.
 */
public final class DataDirectoryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean inUse;

  private DataDirectoryException(String message, boolean inUse) {
    super(message);
    this.inUse = inUse;
  }

  static DataDirectoryException inUse(Path directory) {
    return new DataDirectoryException(
        "could not use data directory "
            + directory
            + ": it is in use by another node: stop that one, or give each node a directory of its"
            + " own",
        true);
  }

  /**
   * @param file the directory, or the file in it that cannot be used
   */
  static DataDirectoryException of(Path directory, Path file, IOException cause) {
    DataDirectoryException failure =
        new DataDirectoryException(
            "could not use data directory "
                + directory
                + (file.equals(directory) ? ": " : ": " + file.getFileName() + ": ")
                + FileProblem.describe(file, directory, cause),
            false);
    failure.initCause(cause);
    return failure;
  }

  /** Whether another node has locked the directory, so that a retry may succeed. */
  public boolean isInUse() {
    return inUse;
  }
}
