package io.paceline.sidecar.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.access.Permissions;
import io.paceline.http.internal.routing.HttpCaller;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates requests and performs the header checks common to all routes. The router checks
 * per-route permissions later.
 *
 * <p>To prevent DNS rebinding, a request that relies on anonymous permissions must have a {@code
 * Host} header that matches this server. Requests with a token are exempt, because a malicious page
 * cannot know the token.
 */
final class AccessGuard {
  private final HostGuard host;
  private final HttpSecurity security;
  private final Identity anonymous;

  AccessGuard(InetSocketAddress listenAddress, HttpSecurity security) {
    this.host = new HostGuard(listenAddress);
    this.security = security;
    this.anonymous = Identity.anonymous(security.anonymous());
  }

  /**
   * The client that sent a request.
   *
   * @param isCurrent whether the client's token still has the same name and permissions
   */
  record Client(HttpCaller caller, BooleanSupplier isCurrent) {}

  /** Identifies the client. Unknown tokens count as anonymous, as they may be Consul tokens. */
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

  /** Returns the reason for rejecting the request, or empty if the request is accepted. */
  Optional<Rejection> rejection(HttpRequest request, Identity client) {
    List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
    boolean needsHost = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    if (hosts.size() > 1 || (needsHost && hosts.isEmpty())) {
      return Optional.of(Rejection.HOST_COUNT);
    }
    if (isFromPage(request)) {
      return Optional.of(Rejection.FOREIGN_PAGE);
    }
    // Allow HTTP/1.0 probes with no Host header. They can't be DNS rebinding attacks, because
    // browsers always send one.
    if (hasPermissionsWithoutToken(client) && !hosts.isEmpty() && !host.admits(hosts.getFirst())) {
      return Optional.of(Rejection.FOREIGN_HOST);
    }
    // Clients without write access must not be able to exhaust the request body budget.
    return !client.has(Permission.REGISTER) && hasBody(request)
        ? Optional.of(Rejection.BODY_WITHOUT_PERMISSION)
        : Optional.empty();
  }

  private static boolean hasPermissionsWithoutToken(Identity client) {
    return client.tokenName().isEmpty() && !client.permissions().equals(Permissions.NONE);
  }

  private static boolean hasBody(HttpRequest request) {
    return HttpUtil.getContentLength(request, 0L) > 0
        || HttpUtil.isTransferEncodingChunked(request);
  }

  /** Detects a POST from a browser. Unlike PUT and DELETE, POST needs no CORS preflight. */
  private static boolean isFromPage(HttpRequest request) {
    return request.method().equals(HttpMethod.POST)
        && request.headers().contains(HttpHeaderNames.ORIGIN);
  }
}
