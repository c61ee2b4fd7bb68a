package io.paceline.sidecar.http;

import io.paceline.common.internal.tls.PemTls;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permissions;
import java.util.Optional;
import java.util.function.Function;

/**
 * A server's authentication and encryption settings.
 *
 * @param tokens looks up a token by its secret; called for each request
 * @param anonymous the permissions of a request that has no recognized token
 * @param tls the certificate and key for HTTPS
 */
public record HttpSecurity(
    Function<String, Optional<Identity>> tokens, Permissions anonymous, Optional<PemTls> tls) {
  /** The settings for a server on loopback, which uses neither tokens nor TLS. */
  public static final HttpSecurity NONE =
      new HttpSecurity(HttpTokens.NONE::identify, Permissions.OPERATE, Optional.empty());

  /** Returns a copy that also accepts the given tokens. */
  public HttpSecurity withTokens(Function<String, Optional<Identity>> more) {
    return new HttpSecurity(
        secret -> tokens.apply(secret).or(() -> more.apply(secret)), anonymous, tls);
  }
}
