package io.paceline.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Writes key and token files with restricted permissions, because the agent rejects secrets that
 * other users can read.
 */
public final class Secrets {
  private Secrets() {}

  /** Writes a file that only its owner may read, on systems that have POSIX permissions. */
  public static Path write(Path file, String content) throws IOException {
    if (!Files.exists(file)
        && file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    return Files.writeString(file, content);
  }
}
