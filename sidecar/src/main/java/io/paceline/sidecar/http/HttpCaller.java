package io.paceline.sidecar.http;

import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client of one request, for handlers that act on its behalf. Used on the connection's event
 * loop only.
 */
public final class HttpCaller {
  private HttpHeaders headers;
  private final Optional<HttpToken> serverToken;
  private @Nullable Runnable onDisconnect;

  HttpCaller(HttpHeaders headers, Optional<HttpToken> serverToken) {
    this.headers = headers;
    this.serverToken = serverToken;
  }

  static HttpCaller anonymous() {
    return new HttpCaller(EmptyHttpHeaders.INSTANCE, Optional.empty());
  }

  /** The first value of a request header. Call it before the handler returns. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(name));
  }

  /** In Consul's order of precedence. */
  Optional<String> aclToken(Optional<String> inQuery) {
    return Stream.of(inQuery, header("X-Consul-Token"), HttpToken.bearer(headers))
        .flatMap(Optional::stream)
        .map(String::strip)
        .filter(
            token -> !token.isEmpty() && !serverToken.map(own -> own.matches(token)).orElse(false))
        .findFirst();
  }

  /**
   * Runs the action if the client disconnects before the reply. Call it before the handler returns.
   */
  public void onDisconnect(Runnable action) {
    onDisconnect = action;
  }

  /** Thousands of blocking queries would keep theirs for minutes. */
  void releaseHeaders() {
    headers = EmptyHttpHeaders.INSTANCE;
  }

  boolean awaitsDisconnect() {
    return onDisconnect != null;
  }

  void disconnected() {
    if (onDisconnect != null) {
      onDisconnect.run();
    }
  }
}
