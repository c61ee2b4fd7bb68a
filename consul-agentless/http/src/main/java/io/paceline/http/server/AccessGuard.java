package io.paceline.http.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.paceline.consul.settings.PoolAgent;
import io.paceline.http.access.AuditLog;
import io.paceline.http.access.Identity;
import io.paceline.http.access.Right;
import io.paceline.http.access.Rights;
import io.paceline.http.routing.HttpCaller;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the client of a request, and rejects by the headers what no route would accept. The
 * router then compares the client's rights with those of the route.
 *
 * <p>A request with a token may name any host, because a DNS rebinding page cannot know the token.
 * One that has rights without a token must name this server.
 */
final class AccessGuard {
  private final HostGuard host;
  private final HttpSecurity security;
  private final Identity anonymous;

  AccessGuard(InetSocketAddress own, HttpSecurity security) {
    this.host = new HostGuard(own);
    this.security = security;
    this.anonymous = Identity.anonymous(security.anonymous());
  }

  /**
   * The client of a request.
   *
   * @param isCurrent whether its token still has the same name and rights
   */
  record Client(HttpCaller caller, BooleanSupplier isCurrent) {}

  /** A token that the server does not know may be Consul's, so it counts as none. */
  Client identify(HttpRequest request, Map<String, List<String>> query, AuditLog audit) {
    Function<String, @Nullable String> headers = request.headers()::get;
    for (String secret : HttpCaller.tokens(headers, query)) {
      Optional<Identity> known = security.tokens().apply(secret);
      if (known.isPresent()) {
        return new Client(
            new HttpCaller(headers, HttpTokens::isOwn, known.get(), audit),
            () -> security.tokens().apply(secret).equals(known));
      }
    }
    return new Client(new HttpCaller(headers, HttpTokens::isOwn, anonymous, audit), () -> true);
  }

  /** The reason for rejection; absent if the request is admitted. */
  Optional<Rejection> rejection(HttpRequest request, Identity client) {
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    boolean needsHost = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    if (hosts.size() > 1 || (needsHost && hosts.isEmpty())) {
      return Optional.of(Rejection.HOST_COUNT);
    }
    if (PoolAgent.USER_AGENT.equals(request.headers().get(HttpHeaderNames.USER_AGENT))) {
      return Optional.of(Rejection.NOT_A_SERVER);
    }
    if (isFromPage(request)) {
      return Optional.of(Rejection.FOREIGN_PAGE);
    }
    // A browser always sends Host, so an HTTP/1.0 probe without one is not DNS rebinding.
    if (hasRightsWithoutToken(client) && !hosts.isEmpty() && !host.admits(hosts.get(0))) {
      return Optional.of(Rejection.FOREIGN_HOST);
    }
    // A client that can change nothing must not use up the memory for bodies.
    return !client.has(Right.REGISTER) && hasBody(request)
        ? Optional.of(Rejection.BODY_WITHOUT_RIGHT)
        : Optional.empty();
  }

  private static boolean hasRightsWithoutToken(Identity client) {
    return client.tokenName().isEmpty() && !client.rights().equals(Rights.NONE);
  }

  private static boolean hasBody(HttpRequest request) {
    return HttpUtil.getContentLength(request, 0L) > 0
        || HttpUtil.isTransferEncodingChunked(request);
  }

  /** A cross-origin POST needs no CORS preflight, unlike PUT and DELETE. */
  private static boolean isFromPage(HttpRequest request) {
    return request.method().equals(HttpMethod.POST)
        && request.headers().contains(HttpHeaderNames.ORIGIN);
  }
}
