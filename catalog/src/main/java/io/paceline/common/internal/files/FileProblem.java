package io.paceline.common.internal.files;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Explains to an operator why a file or directory cannot be used. File system exceptions are not
 * enough for this, because their message is often just the path.
 */
public final class FileProblem {
  private static final Logger log = LoggerFactory.getLogger(FileProblem.class);

  private FileProblem() {}

  /**
   * Describes why the file is unusable and, if known, how to fix it. The description omits the file
   * name, as in {@code it does not exist}.
   */
  public static String describe(Path file, IOException e) {
    return describe(file, file, e);
  }

  /**
   * Like {@link #describe(Path, IOException)}, for a file in a directory that we manage.
   *
   * @param owned the path that this process must own in order to use the file, either the file
   *     itself or its directory
   */
  public static String describe(Path file, Path owned, IOException e) {
    if (e instanceof NoSuchFileException) {
      return "it does not exist";
    }
    if (e instanceof AccessDeniedException) {
      return "permission denied" + owner(file.toAbsolutePath(), owned);
    }
    if (e instanceof FileAlreadyExistsException) {
      return "it is a file, not a directory";
    }
    if (e instanceof CharacterCodingException) {
      return "it is not text in UTF-8";
    }
    String reason = e instanceof FileSystemException known ? known.getReason() : e.getMessage();
    return reason == null ? e.toString() : reason;
  }

  /**
   * Suggests a fix for a permission error, based on the file's owner. The usual cause is that a
   * different user wrote the file or previously ran the program.
   */
  private static String owner(Path file, Path owned) {
    for (@Nullable Path at = file; at != null; at = at.getParent()) {
      try {
        String owner = Files.getOwner(at).getName();
        String self = user();
        if (owner.equals(self)) {
          return ": check the permissions of " + at;
        }
        String remedy = Files.exists(owned) ? "chown -R " : "install -d -o ";
        return ": %s belongs to %s, but this process runs as %s: %s%s %s"
            .formatted(at, owner, self, remedy, self, owned);
      } catch (IOException | UnsupportedOperationException e) {
        log.debug("could not read the owner of {}; trying its parent", at, e);
      }
    }
    return "";
  }

  /**
   * Returns the user that this process runs as. The {@code user.name} property is only a fallback,
   * because it holds no name for users that are missing from /etc/passwd.
   */
  private static String user() {
    try {
      return Files.getOwner(Path.of("/proc/self")).getName();
    } catch (IOException | UnsupportedOperationException _) {
      return System.getProperty("user.name", "another user");
    }
  }
}
