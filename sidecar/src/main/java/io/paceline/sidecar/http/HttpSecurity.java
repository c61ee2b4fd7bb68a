package io.paceline.sidecar.http;

import io.netty.handler.ssl.SslContext;
import java.util.Optional;

/**
 * A server's authentication and encryption.
 *
 * @param token the token that requests must send; without one, the Host header is checked
 * @param tls the TLS context for connections
 */
public record HttpSecurity(Optional<HttpToken> token, Optional<SslContext> tls) {
  /** No token and no TLS, for a server on loopback. */
  public static final HttpSecurity NONE = new HttpSecurity(Optional.empty(), Optional.empty());
}
