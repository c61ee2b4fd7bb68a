package io.paceline.sidecar.secrets;

import io.paceline.secrets.KeyFileException;
import io.paceline.secrets.SecretFile;
import io.paceline.tls.PemTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;

/**
 * The PEM files of a server.
 *
 * @param certificate the server certificate and any intermediate certificates
 * @param key the server's private key
 */
public record TlsFiles(Path certificate, Path key) {
  /** Reads the files. Rejects a key that other users may read. */
  public PemTls read() throws KeyFileException {
    return read(Optional.empty());
  }

  /** The same for mutual TLS, if there is a CA. */
  public PemTls read(Optional<Path> ca) throws KeyFileException {
    if (!isGrantedByRoot()) {
      SecretFile.read("TLS key file", key);
    }
    try {
      return ca.isPresent()
          ? PemTls.mutual(ca.get(), certificate, key)
          : PemTls.server(certificate, key);
    } catch (IOException e) {
      throw new KeyFileException("could not use the TLS files: " + e.getMessage());
    }
  }

  /**
   * PostgreSQL's exception: root may let a group read the key. Kubernetes mounts a secret that way
   * for a process without root, and a private copy would never be renewed.
   */
  private boolean isGrantedByRoot() {
    try {
      PosixFileAttributes file = Files.readAttributes(key, PosixFileAttributes.class);
      return List.of("root", "0").contains(file.owner().getName())
          && PosixFilePermissions.fromString("rw-r-----").containsAll(file.permissions());
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
