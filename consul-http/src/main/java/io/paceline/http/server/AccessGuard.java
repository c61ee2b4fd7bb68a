package io.paceline.http.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.paceline.http.access.AuditLog;
import io.paceline.http.access.Identity;
import io.paceline.http.access.Rights;
import io.paceline.http.routing.HttpCaller;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * Admits or rejects a request by its headers. If a token is configured, the request must carry it
 * and may name any host, because a DNS rebinding page cannot know the token. Otherwise the Host
 * header must name this server.
 *
 * <p>The health endpoints need no token, because orchestrator probes have none. Neither do the
 * page's files, which must load before the page can ask for it. Neither exposes cluster data.
 */
final class AccessGuard {
  private final HostGuard host;
  private final Optional<HttpToken> token;

  AccessGuard(InetSocketAddress own, Optional<HttpToken> token) {
    this.host = new HostGuard(own);
    this.token = token;
  }

  /**
   * The reason for rejection; absent if the request is admitted.
   *
   * @param request a request with a well-formed URL; its body is ignored
   */
  Optional<Rejection> rejection(HttpRequest request) {
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    boolean needsHost = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    if (hosts.size() > 1 || (needsHost && hosts.isEmpty())) {
      return Optional.of(Rejection.HOST_COUNT);
    }
    if (isFromPage(request)) {
      return Optional.of(Rejection.FOREIGN_PAGE);
    }
    if (token.isEmpty()) {
      // A browser always sends Host, so an HTTP/1.0 probe without one is not DNS rebinding.
      boolean ours = hosts.isEmpty() || host.admits(hosts.get(0));
      return ours ? Optional.empty() : Optional.of(Rejection.FOREIGN_HOST);
    }
    return isOpen(request.uri())
            || token.get().isShownBy(caller(request, AuditLog.NONE), request.uri())
        ? Optional.empty()
        : Optional.of(Rejection.NO_TOKEN);
  }

  HttpCaller caller(HttpRequest request, AuditLog audit) {
    return new HttpCaller(
        request.headers()::get,
        guess -> token.isPresent() && token.get().matches(guess),
        token.isPresent()
            ? Identity.ofToken("agent", Rights.OPERATE)
            : Identity.ofToken("loopback", Rights.OPERATE),
        audit);
  }

  /** A cross-origin POST needs no CORS preflight, unlike PUT and DELETE. */
  private static boolean isFromPage(HttpRequest request) {
    return request.method().equals(HttpMethod.POST)
        && request.headers().contains(HttpHeaderNames.ORIGIN);
  }

  private static boolean isOpen(String uri) {
    return uri.equals("/healthz")
        || uri.equals("/readyz")
        || uri.equals("/")
        || uri.equals("/ui")
        || uri.startsWith("/ui/");
  }
}
