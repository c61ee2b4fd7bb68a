package io.paceline.sidecar.agent;

import io.paceline.http.checks.CheckTargets;
import io.paceline.http.server.HttpSecurity;
import io.paceline.http.server.HttpToken;
import io.paceline.sidecar.secrets.KeyFileException;
import io.paceline.sidecar.secrets.SecretFile;
import io.paceline.sidecar.secrets.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the HTTP API.
 *
 * @param bind listen address; a non-loopback address requires a token
 * @param tokenFile contains the token that requests must send
 * @param tls certificate and key for HTTPS
 * @param checkTargets addresses that checks registered through the API may connect to
 * @param diagnostics whether to serve thread dumps, heap histograms and flight recordings
 */
public record HttpSettings(
    InetSocketAddress bind,
    Optional<Path> tokenFile,
    Optional<TlsFiles> tls,
    CheckTargets checkTargets,
    boolean diagnostics) {
  /** Reads the files. */
  HttpSecurity security() throws IOException {
    Optional<HttpToken> token = Optional.empty();
    if (tokenFile.isPresent()) {
      String secret = SecretFile.read("token file", tokenFile.get()).strip();
      token = Optional.of(token(secret));
    }
    return tls.isPresent()
        ? new HttpSecurity(token, Optional.of(tls.get().read()))
        : new HttpSecurity(token, Optional.empty());
  }

  private HttpToken token(String secret) throws KeyFileException {
    try {
      return HttpToken.of(secret);
    } catch (IllegalArgumentException e) {
      throw new KeyFileException("token file " + tokenFile.orElseThrow() + ": " + e.getMessage());
    }
  }
}
