package io.paceline.http.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.toSet;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.registry.ServiceRegistry;
import io.paceline.concurrent.Futures;
import io.paceline.consul.ConsulServers;
import io.paceline.consul.client.ServerGroup;
import io.paceline.consul.config.ConsulToken;
import io.paceline.consul.proxy.AclAuthorizer;
import io.paceline.consul.proxy.AclAuthorizer.Permission;
import io.paceline.consul.status.ConsulException;
import io.paceline.http.blocking.RequestPool;
import io.paceline.http.routing.HttpCall;
import io.paceline.http.routing.HttpHandler;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.HttpStream;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Applies Consul's ACLs to the requests that the agent handles itself, so that no caller borrows
 * the rights of the agent's token (ADR 90). A write that the caller's token does not permit gets
 * 403. A list loses the entries that the token may not read. Thread-safe.
 *
 * <p>If the agent has no token, or the caller has the same one, there is nothing to borrow, and
 * requests do not depend on the servers.
 */
public final class ConsulAcls implements AutoCloseable {
  private static final String FILTERED = "X-Consul-Results-Filtered-By-Acls";
  private static final int BODIES_MAX = 256;

  private final ServerGroup servers;
  private final AclAuthorizer authorizer;
  private final ConsulToken defaultToken;
  private final boolean showsConsul;
  private final Optional<String> node;

  /** By the identity of a body. Most responses are cached, and so are parsed only once. */
  private final Cache<Bytes, Set<Permission>> neededFor =
      Caffeine.newBuilder().weakKeys().maximumSize(BODIES_MAX).executor(Runnable::run).build();

  /**
   * Asks these servers. The caller closes them, after this.
   *
   * @param defaultToken for requests without a token (Consul: {@code acl.tokens.default})
   * @param showsConsul whether the agent's catalog has what it read from Consul
   * @param node the agent's node in Consul; absent if it does not register its services there
   */
  public ConsulAcls(
      ConsulServers servers, ConsulToken defaultToken, boolean showsConsul, Optional<String> node) {
    this.servers = servers.unwrap(ServerGroup.class);
    this.authorizer = new AclAuthorizer(this.servers);
    this.defaultToken = defaultToken;
    this.showsConsul = showsConsul;
    this.node = node;
  }

  /** The servers' default policy, "allow" or "deny"; absent until one has responded. */
  public Optional<String> defaultPolicy() {
    return servers.defaultAclPolicy();
  }

  /** The handler of a route that the agent answers itself, behind the ACLs that apply to it. */
  public HttpHandler guard(String route, HttpHandler handler, ServiceRegistry registry) {
    RoutePermissions permissions = new RoutePermissions(registry);
    Optional<HttpHandler> write =
        node.flatMap(own -> permissions.toWrite(route, own))
            .map(needed -> call -> write(call, handler, needed));
    if (write.isPresent() || !showsConsul) {
      return write.orElse(handler);
    }
    if (RoutePermissions.isFiltered(route)) {
      return call -> read(call, handler, (token, reply) -> filter(call, token, reply));
    }
    return permissions
        .toRead(route)
        .<HttpHandler>map(
            needed ->
                call ->
                    read(
                        call,
                        handler,
                        (token, reply) -> release(reply, require(call, token, needed.apply(call)))))
        .orElse(handler);
  }

  private ConsulToken tokenOf(HttpCall call) {
    return call.aclToken().map(ConsulToken::of).orElse(defaultToken);
  }

  private boolean couldBorrowRights(ConsulToken caller) {
    String own = authorizer.ownToken().secret();
    return !own.isEmpty()
        && !MessageDigest.isEqual(caller.secret().getBytes(UTF_8), own.getBytes(UTF_8));
  }

  // Writes.

  private CompletionStage<HttpReply> write(
      HttpCall call, HttpHandler handler, Function<HttpCall, Set<Permission>> toWrite) {
    Optional<String> given = call.aclToken();
    ConsulToken caller = tokenOf(call);
    boolean vetted = couldBorrowRights(caller);
    boolean registers = call.path().equals(RoutePermissions.REGISTER);
    ConsulToken writer = given.isPresent() ? caller : authorizer.ownToken();
    if (!vetted && !(registers && writer.isPresent())) {
      return handler.handle(call);
    }
    Set<Permission> needed = toWrite.apply(call);
    // In Consul too, write access to a node allows removing all of its services.
    if (vetted && needed.stream().noneMatch(RoutePermissions::isOfNode)) {
      call.caller().restrictTo(needed.stream().map(Permission::segment).collect(toSet()));
    }
    HttpCall later = given.map(secret -> withToken(call, secret)).orElse(call);
    return (vetted ? require(call, caller, needed) : Futures.DONE)
        .thenCompose(ok -> registers ? foresee(call, writer, needed) : Futures.DONE)
        .thenCompose(ok -> handler.handle(later));
  }

  /** The headers are gone by the time that the handler runs. */
  private static HttpCall withToken(HttpCall call, String secret) {
    Map<String, List<String>> query = new LinkedHashMap<>(call.query());
    query.put("token", List.of(secret));
    return HttpCall.of(call.method(), call.path(), call.rest(), query, call.body(), call.caller());
  }

  /**
   * Refuses a registration that Consul is known to deny to the token that would write it. Consul
   * decides anyway, so without a quick answer it is accepted.
   */
  private CompletableFuture<Void> foresee(
      HttpCall call, ConsulToken writer, Set<Permission> needed) {
    return authorizer
        .denied(writer, needed)
        .exceptionally(failure -> Set.of())
        .completeOnTimeout(Set.of(), 1, SECONDS)
        .thenAccept(
            denied ->
                refuseAny(call, "would be registered with a Consul token that lacks", denied));
  }

  // Reads.

  private interface Vetting {
    CompletionStage<HttpReply> apply(ConsulToken token, HttpReply reply);
  }

  /** The response is vetted, not the request: a blocking query may return services that are new. */
  private CompletionStage<HttpReply> read(HttpCall call, HttpHandler handler, Vetting vetting) {
    ConsulToken token = tokenOf(call);
    return couldBorrowRights(token)
        ? handler.handle(call).thenCompose(reply -> vetting.apply(token, reply))
        : handler.handle(call);
  }

  private static CompletionStage<HttpReply> release(
      HttpReply reply, CompletionStage<Void> permitted) {
    return permitted
        .whenComplete(
            (ok, refusal) -> {
              if (refusal != null) {
                reply.stream().ifPresent(HttpStream::close);
              }
            })
        .thenApply(ok -> reply);
  }

  private CompletionStage<HttpReply> filter(HttpCall call, ConsulToken token, HttpReply reply) {
    if (reply.status() != 200) {
      return CompletableFuture.completedStage(reply);
    }
    AclFilter filter = new AclFilter(call, reply.body());
    return CompletableFuture.supplyAsync(
            () -> neededFor.get(reply.body(), body -> filter.needed()), RequestPool.EXECUTOR)
        .thenCompose(needed -> denied(token, needed))
        .thenApply(
            denied -> denied.isEmpty() ? reply : filtered(reply, filter.without(denied), token));
  }

  /** As in Consul, an anonymous caller is not told that something was hidden. */
  private static HttpReply filtered(HttpReply reply, Bytes body, ConsulToken token) {
    HttpReply shorter = HttpReply.of(200, reply.headers(), body);
    return token.isPresent() ? shorter.withHeader(FILTERED, "true") : shorter;
  }

  // Decisions.

  private CompletableFuture<Void> require(
      HttpCall call, ConsulToken token, Set<Permission> needed) {
    return denied(token, needed)
        .thenAccept(denied -> refuseAny(call, "has no Consul token with", denied));
  }

  private static void refuseAny(HttpCall call, String reason, Set<Permission> denied) {
    if (!denied.isEmpty()) {
      throw call.refuse(reason + " the rule " + denied.iterator().next());
    }
  }

  private CompletableFuture<Set<Permission>> denied(ConsulToken token, Set<Permission> needed) {
    return authorizer
        .denied(token, needed)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    Futures.unwrap(failure) instanceof ConsulException e ? problem(e) : failure));
  }

  private static HttpProblem problem(ConsulException e) {
    return switch (e.kind()) {
      case DENIED -> new HttpProblem(403, "ACL not found"); // Consul's message
      case RATE_LIMITED -> new HttpProblem(429, "could not check the ACL token: " + e.getMessage());
      default -> new HttpProblem(500, "could not check the ACL token: " + e.getMessage());
    };
  }

  /** Fails further requests that need a decision of the servers. */
  @Override
  public void close() {
    authorizer.close();
  }
}
