package io.paceline.testing;

import io.paceline.service.internal.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Files with keys or tokens, which the agent rejects if other users may read them. */
public final class Secrets {
  private Secrets() {}

  /** Writes a file that only its owner may read, on systems that have POSIX permissions. */
  public static Path write(Path file, String content) throws IOException {
    if (!Files.exists(file)) {
      Files.createFile(file, AtomicFile.ownerOnly("rw-------"));
    }
    return Files.writeString(file, content);
  }
}
