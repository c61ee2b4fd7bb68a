package io.paceline.internal.secrets;

import io.paceline.common.internal.files.FileProblem;
import io.paceline.common.internal.tls.PemTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Reads a file that contains a secret. The file is rejected if it is readable by other users. */
public final class SecretFile {
  private static final int BYTES_MAX = 64 << 10;
  private static final int HASHES_BYTES_MAX = 1 << 20;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private SecretFile() {}

  /**
   * Checks the file's permissions and returns its contents.
   *
   * @param what a description of the file, for error messages
   */
  public static String read(String what, Path file) throws KeyFileException {
    return read(what, file, BYTES_MAX, SecretFile::requireOwnerOnly);
  }

  /** Reads a file of hashes, which other users may read but not write. */
  public static String readHashes(String what, Path file) throws KeyFileException {
    return read(what, file, HASHES_BYTES_MAX, SecretFile::requireProtected);
  }

  /**
   * Returns the file's contents without checking its permissions. Like the other methods, this
   * strips the byte order mark that some Windows editors add.
   */
  public static String readText(Path file) throws IOException {
    String text = Files.readString(file);
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Like {@link PemTls#server}, but rejects a key file that is readable by other users. */
  public static PemTls readTls(Path certificate, Path key) throws KeyFileException {
    read("TLS key file", key);
    try {
      return PemTls.server(certificate, key);
    } catch (IOException e) {
      throw new KeyFileException("could not use the TLS files: " + e.getMessage());
    }
  }

  private interface ModeRule {
    void require(String what, Path file, Set<PosixFilePermission> mode) throws IOException;
  }

  private static String read(String what, Path file, int bytesMax, ModeRule rule)
      throws KeyFileException {
    try {
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (view != null) { // null on a file system without POSIX permissions
        rule.require(what, file, view.readAttributes().permissions());
      }
      if (Files.size(file) > bytesMax) {
        throw unusable(what, file, "it has more than " + bytesMax + " bytes");
      }
      return readText(file);
    } catch (KeyFileException e) {
      throw e;
    } catch (IOException e) {
      throw unusable(what, file, FileProblem.describe(file, e));
    }
  }

  /**
   * Returns the exception for a file that cannot be used. The reason must not quote the file's
   * content.
   */
  public static KeyFileException unusable(String what, Path file, String reason) {
    return new KeyFileException("could not use " + what + " " + file + ": " + reason);
  }

  private static void requireProtected(String what, Path file, Set<PosixFilePermission> permissions)
      throws KeyFileException {
    if (permissions.contains(PosixFilePermission.OTHERS_WRITE)) {
      throw unusable(what, file, "every user may write it: chmod o-w " + file);
    }
  }

  private static void requireOwnerOnly(String what, Path file, Set<PosixFilePermission> permissions)
      throws IOException {
    if (!OWNER_ONLY.containsAll(permissions) && !isGrantedByRoot(file, permissions)) {
      String mode = PosixFilePermissions.toString(permissions);
      throw unusable(what, file, "other users may read it (" + mode + "): chmod 600 " + file);
    }
  }

  /**
   * Returns whether root has deliberately made the file readable by other users. A root-owned
   * secret may be group-readable, as PostgreSQL allows for its keys. On a Kubernetes volume it may
   * even be world-readable, because the volume is only visible to containers that mount it. Such
   * volumes are recognized by the kubelet's {@code ..data} symlink.
   */
  private static boolean isGrantedByRoot(Path file, Set<PosixFilePermission> permissions)
      throws IOException {
    String widest = Files.isSymbolicLink(file.resolveSibling("..data")) ? "rw-r--r--" : "rw-r-----";
    return PosixFilePermissions.fromString(widest).containsAll(permissions)
        && Set.of("root", "0").contains(Files.getOwner(file).getName());
  }
}
