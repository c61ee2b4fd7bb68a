package io.paceline.sidecar.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * Decides by its headers whether a request is let in. With a token, only what shows it, by whatever
 * name it came: a page that was rebound to this server cannot know it. Without one, only what names
 * this server. Health needs no token: probes of an orchestrator have no secret, and learn nothing.
 * Neither does the page, since it has to come before it can ask for the token: its files say
 * nothing of the cluster.
 */
final class AccessGuard {
  private final HostGuard host;
  private final Optional<HttpToken> token;

  AccessGuard(InetSocketAddress own, Optional<HttpToken> token) {
    this.host = new HostGuard(own);
    this.token = token;
  }

  /**
   * Why not; absent if it may come in.
   *
   * @param request whose URL is well-formed; its body is not looked at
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
      // A browser always sends Host, so an HTTP/1.0 probe without one is no rebound page.
      boolean ours = hosts.isEmpty() || host.admits(hosts.get(0));
      return ours ? Optional.empty() : Optional.of(Rejection.FOREIGN_HOST);
    }
    return isOpen(request.uri()) || token.get().isShownBy(request.headers(), request.uri())
        ? Optional.empty()
        : Optional.of(Rejection.NO_TOKEN);
  }

  HttpCaller caller(HttpRequest request) {
    return new HttpCaller(request.headers(), token);
  }

  /** A page of any origin may send a POST without asking first, unlike PUT and DELETE. */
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
