package io.paceline.http.server;

import io.paceline.tls.PemTls;
import java.util.Optional;

/**
 * A server's authentication and encryption.
 *
 * @param token the token that requests must send; without one, the Host header is checked
 * @param tls the certificate and key for HTTPS
 */
public record HttpSecurity(Optional<HttpToken> token, Optional<PemTls> tls) {
  /** No token and no TLS, for a server on loopback. */
  public static final HttpSecurity NONE = new HttpSecurity(Optional.empty(), Optional.empty());
}
