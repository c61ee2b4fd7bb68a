package io.paceline.http.routing;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client of one request, for handlers that act on its behalf. Used on the connection's event
 * loop only.
 */
public final class HttpCaller {
  private static final String BEARER = "Bearer ";

  private Function<String, @Nullable String> headers;
  private final Predicate<String> isServerToken;
  private @Nullable Runnable onDisconnect;

  /**
   * The client of a request that a server has read.
   *
   * @param headers the first value of a request header, in any letter case
   * @param isServerToken recognizes the token that protects the server, which is never forwarded
   */
  public HttpCaller(Function<String, @Nullable String> headers, Predicate<String> isServerToken) {
    this.headers = headers;
    this.isServerToken = isServerToken;
  }

  static HttpCaller anonymous() {
    return new HttpCaller(name -> null, token -> false);
  }

  /** The first value of a request header. Call it before the handler returns. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.apply(name));
  }

  /** The token of {@code Authorization: Bearer}. Call it before the handler returns. */
  public Optional<String> bearerToken() {
    return header("Authorization")
        .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(value -> value.substring(BEARER.length()));
  }

  /** In Consul's order of precedence. */
  Optional<String> aclToken(Optional<String> inQuery) {
    return Stream.of(inQuery, header("X-Consul-Token"), bearerToken())
        .flatMap(Optional::stream)
        .map(String::strip)
        .filter(token -> !token.isEmpty() && !isServerToken.test(token))
        .findFirst();
  }

  /**
   * Runs the action if the client disconnects before the reply. Call it before the handler returns.
   */
  public void onDisconnect(Runnable action) {
    onDisconnect = action;
  }

  // The server's side.

  /** Whether the handler has called {@link #onDisconnect}. */
  public boolean awaitsDisconnect() {
    return onDisconnect != null;
  }

  /** Forgets the headers. Thousands of blocking queries would keep theirs for minutes. */
  public void releaseHeaders() {
    headers = name -> null;
  }

  /** Tells the handler that the client has disconnected. */
  public void disconnected() {
    if (onDisconnect != null) {
      onDisconnect.run();
    }
  }
}
