package io.paceline.http.internal.proxy;

import io.paceline.catalog.Bytes;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.ConsulRequest;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.proxy.ConsulProxy;
import io.paceline.consul.internal.proxy.ForwardedRequest;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.blocking.RequestPool;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.http.internal.unsupported.MissingStoreApi;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;

/** Forwards requests to the Consul servers using the caller's token (rule A9). Thread-safe. */
public final class PassThrough implements AutoCloseable {

  private static final String SESSIONS_OF_NODE = "/v1/session/node/";
  private static final ConsulRequest LEADER =
      ConsulRequest.get(Duration.ofSeconds(5), "status", "leader");

  /**
   * The maximum number of concurrent slow clients. The proxy has 16 threads for non-blocking
   * requests, and slow clients may tie up half of them.
   */
  private static final int SLOW_CLIENTS_MAX = 8;

  private final Semaphore slowClients = new Semaphore(SLOW_CLIENTS_MAX);
  private final ServerGroup servers;
  private final ConsulProxy proxy;
  private final ConsulToken defaultToken;
  private final boolean catalogWrites;
  private final Optional<SessionNode> sessionNode;

  /**
   * Creates a pass-through to the given servers. Close it before closing the server connection.
   *
   * @param defaultToken the token to use if a request has none (Consul: {@code acl.tokens.default})
   * @param catalogWrites whether to also forward {@code /v1/catalog/register} and {@code
   *     deregister}, so that sessions, transactions and prepared queries can refer to the
   *     registered nodes
   * @param sessionNode the agent's node in Consul; if empty, sessions that don't specify a node are
   *     attached to the server's node
   */
  public PassThrough(
      ConsulConnection servers,
      ConsulToken defaultToken,
      boolean catalogWrites,
      Optional<SessionNode> sessionNode) {
    this.servers = servers.group();
    this.proxy = new ConsulProxy(this.servers);
    this.defaultToken = defaultToken;
    this.catalogWrites = catalogWrites;
    this.sessionNode = sessionNode;
  }

  /** Returns whether catalog writes are forwarded to the servers. */
  public boolean takesCatalogWrites() {
    return catalogWrites;
  }

  /** Adds the endpoints that are forwarded. */
  public void addTo(Router.Builder routes) {
    MissingStoreApi.STORE_PATHS.forEach(path -> routes.any(path, Permission.READ, this::forward));
    sessionNode.ifPresent(node -> addSessions(routes, node));
    if (catalogWrites) {
      routes
          .put("/v1/catalog/register", Permission.REGISTER, this::forward)
          .put("/v1/catalog/deregister", Permission.REGISTER, this::forward);
    }
  }

  /**
   * Warms up both of the proxy's thread pools by forwarding a harmless read on each in the
   * background. Otherwise the first request takes three times as long, because it must load about
   * 30 classes and open a connection.
   */
  public void warmUp() {
    for (String index : List.of("0", "1")) {
      HttpCall leader =
          HttpCall.of("GET", "/v1/status/leader", "", Map.of("index", List.of(index)), Bytes.EMPTY);
      RequestPool.EXECUTOR.execute(() -> forward(leader));
    }
  }

  private void addSessions(Router.Builder routes, SessionNode node) {
    routes
        .put(
            "/v1/session/create",
            Permission.REGISTER,
            call -> forward(call, node.assign(call.body())))
        .get(
            "/v1/session/list",
            Permission.READ,
            call -> forward(call).thenApply(node::withoutOwnSession))
        .get(
            SESSIONS_OF_NODE,
            Permission.READ,
            call ->
                sessionsOf(node.nameInConsul(call.rest()), call)
                    .thenApply(node::withoutOwnSession));
  }

  private CompletionStage<HttpReply> sessionsOf(String node, HttpCall call) {
    return forward(
        HttpCall.of(
            call.method(),
            SESSIONS_OF_NODE + node,
            node,
            call.query(),
            call.body(),
            call.caller()));
  }

  /** Forwards a request unchanged. Returns an error response if no server is reachable. */
  public CompletionStage<HttpReply> forward(HttpCall call) {
    return forward(call, CompletableFuture.completedFuture(call.body()));
  }

  private CompletionStage<HttpReply> forward(HttpCall call, CompletableFuture<Bytes> body) {
    CompletableFuture<Void> permitted = ForwardedPermissions.require(call, this::deniesByDefault);
    if (call.path().startsWith("/v1/session/renew/")) {
      call.caller().changesNothing();
    }
    CompletableFuture<HttpReply> reply = new CompletableFuture<>();
    ForwardedRequest request = request(call);
    CompletableFuture<CompletableFuture<HttpReply>> sending =
        permitted
            .thenCompose(ok -> body)
            .thenApply(ready -> proxy.send(request.withBody(ready), relay(call, reply)));
    sending
        .thenCompose(sent -> sent.exceptionally(PassThrough::failed))
        .exceptionally(PassThrough::failed)
        .thenAccept(reply::complete);
    call.caller()
        .onDisconnect(
            () -> {
              body.cancel(false);
              sending.thenAccept(sent -> sent.cancel(false));
            });
    return reply;
  }

  /**
   * Checks for a default-deny policy. Sends a request only if no server has reported the policy
   * yet.
   */
  private CompletableFuture<Boolean> deniesByDefault() {
    CompletableFuture<?> responded =
        servers.defaultAclPolicy().isPresent()
            ? Futures.DONE
            : servers.submit(() -> servers.send(LEADER));
    return responded.thenApply(any -> servers.defaultAclPolicy().equals(Optional.of("deny")));
  }

  /**
   * Forwards a request to any endpoint and buffers the response. Canceling the future aborts the
   * request.
   *
   * @return a future that fails with {@link ConsulException} if no complete response arrives or the
   *     body exceeds {@code bodyBytesMax}
   */
  public CompletableFuture<HttpReply> fetch(HttpCall call, int bodyBytesMax) {
    return proxy.send(
        request(call).withBody(call.body()),
        (status, headers, body) -> {
          byte[] bytes = body.readNBytes(bodyBytesMax);
          if (body.read() >= 0) {
            throw new IOException(
                "the response of Consul exceeds the limit of " + bodyBytesMax + " bytes");
          }
          return HttpReply.of(status, headers, Bytes.wrap(bytes));
        });
  }

  /**
   * Converts a call into a forwarded request, leaving out the body. The request carries the
   * caller's token, or the default token if the caller sent none.
   */
  private ForwardedRequest request(HttpCall call) {
    return ForwardedRequest.of(
        call.method(),
        call.path(),
        call.query(),
        call.caller()::header,
        call.aclToken().map(ConsulToken::of).orElse(defaultToken),
        BlockingQueries.blockingTime(call));
  }

  /**
   * Creates the relay that copies the response to the client. Blocking queries are exempt from the
   * slow-client limit because they are limited separately.
   */
  private ResponseRelay relay(HttpCall call, CompletableFuture<HttpReply> reply) {
    return new ResponseRelay(
        reply, BlockingQueries.blockingTime(call).isZero() ? slowClients : new Semaphore(1));
  }

  /**
   * Converts a failure into an error response. The default status is 500, as from a Consul agent
   * that can't reach its servers, so that the official client retries lock operations.
   */
  private static HttpReply failed(Throwable failure) {
    if (Futures.unwrap(failure) instanceof HttpProblem refusal) {
      return refusal.reply();
    }
    boolean limited =
        failure instanceof ConsulException e && e.kind() == ConsulException.Kind.RATE_LIMITED;
    return HttpReply.text(
        limited ? 429 : 500, "could not forward the request to Consul: " + failure.getMessage());
  }

  /** Rejects further requests. Requests in progress end when the server connection is closed. */
  @Override
  public void close() {
    proxy.close();
  }
}
