package io.paceline.sidecar.secrets;

import io.paceline.files.FileProblem;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Reads a file that contains a secret. Rejects the file if other users may read it. */
public final class SecretFile {
  private static final int BYTES_MAX = 64 << 10;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private SecretFile() {}

  /**
   * Returns the content.
   *
   * @param what describes the file in error messages
   */
  public static String read(String what, Path file) throws KeyFileException {
    try {
      requireOwnerOnly(what, file);
      if (Files.size(file) > BYTES_MAX) {
        throw unusable(what, file, "it has more than " + BYTES_MAX + " bytes");
      }
      return Files.readString(file, StandardCharsets.UTF_8);
    } catch (KeyFileException e) {
      throw e;
    } catch (CharacterCodingException e) {
      throw unusable(what, file, "it is not text");
    } catch (IOException e) {
      throw unusable(what, file, FileProblem.describe(file, e));
    }
  }

  static KeyFileException unusable(String what, Path file, String reason) {
    return new KeyFileException("could not use " + what + " " + file + ": " + reason);
  }

  /** Does nothing on a file system without POSIX permissions. */
  private static void requireOwnerOnly(String what, Path file) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    Set<PosixFilePermission> permissions = view.readAttributes().permissions();
    if (!OWNER_ONLY.containsAll(permissions)) {
      String mode = PosixFilePermissions.toString(permissions);
      throw unusable(what, file, "other users may read it (" + mode + "): chmod 600 " + file);
    }
  }
}
