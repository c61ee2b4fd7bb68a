package io.paceline.secrets;

import io.paceline.common.tls.PemTls;
import java.io.IOException;
import java.nio.file.Path;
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

  /** Reads the files for mutual TLS if there is a CA, and otherwise as {@link #read()} does. */
  public PemTls read(Optional<Path> ca) throws KeyFileException {
    SecretFile.read("TLS key file", key);
    try {
      return ca.isPresent()
          ? PemTls.mutual(ca.get(), certificate, key)
          : PemTls.server(certificate, key);
    } catch (IOException e) {
      throw new KeyFileException("could not use the TLS files: " + e.getMessage());
    }
  }
}
