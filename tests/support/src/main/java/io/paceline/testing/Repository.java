package io.paceline.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the source checkout that the tests run in. */
public final class Repository {
  /** The absolute path of the repository root. */
  public static final Path ROOT = findRoot();

  private Repository() {}

  private static Path findRoot() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      if (Files.exists(folder.resolve("docs/ARCHITECTURE.md"))) {
        return folder;
      }
    }
    throw new IllegalStateException("the working directory is outside the repository");
  }
}
