package io.paceline.http.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.toSet;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.paceline.catalog.Bytes;
import io.paceline.catalog.internal.registry.ManagedRegistry;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.consul.ConsulException;
import io.paceline.consul.internal.client.ConsulConnection;
import io.paceline.consul.internal.client.ConsulToken;
import io.paceline.consul.internal.client.ServerGroup;
import io.paceline.consul.internal.proxy.AclAuthorizer;
import io.paceline.consul.internal.proxy.AclAuthorizer.AclPermission;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.RequestPool;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.HttpStream;
import io.paceline.http.internal.routing.Router;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Enforces Consul ACLs on locally handled requests, as a Consul agent does (ADR 90). Unauthorized
 * requests get a 403, and unreadable entries are filtered out of lists. Thread-safe.
 *
 * <p><em>Catalog</em> routes access Consul with the agent's token or a service's token, so callers
 * are checked to prevent privilege escalation. A caller that presents the same token cannot
 * escalate, so it is not checked. <em>Agent</em> routes, such as leave, involve no stored token, so
 * every caller is checked with the servers. Callers with a Paceline token are exempt from this
 * check, because the router has already authorized them.
 */
public final class ConsulAcls implements AutoCloseable {
  private static final String FILTERED = "X-Consul-Results-Filtered-By-Acls";
  private static final int BODIES_MAX = 256;

  private final ServerGroup servers;
  private final AclAuthorizer authorizer;
  private final ConsulToken defaultToken;
  private final boolean showsConsul;
  private final Optional<String> node;

  /**
   * Caches the permissions needed to read each body, keyed by identity. Most bodies come from the
   * response cache, so they are parsed only once.
   */
  private final Cache<Bytes, Set<AclPermission>> neededFor =
      Caffeine.newBuilder().weakKeys().maximumSize(BODIES_MAX).executor(Runnable::run).build();

  /**
   * Creates the guard, which sends authorization requests to the given servers. Close the guard
   * before closing the server connection.
   *
   * @param defaultToken the token to use if a request has none (Consul: {@code acl.tokens.default})
   * @param showsConsul whether the agent's catalog includes data from Consul
   * @param node the agent's node in Consul; empty if the agent does not register its services there
   */
  public ConsulAcls(
      ConsulConnection servers,
      ConsulToken defaultToken,
      boolean showsConsul,
      Optional<String> node) {
    this.servers = servers.group();
    this.authorizer = new AclAuthorizer(this.servers);
    this.defaultToken = defaultToken;
    this.showsConsul = showsConsul;
    this.node = node;
  }

  /**
   * Returns the servers' default policy, "allow" or "deny", or empty until a server has responded.
   */
  public Optional<String> defaultPolicy() {
    return servers.defaultAclPolicy();
  }

  /**
   * Returns a wrapper that enforces ACLs on locally handled routes.
   *
   * @param agent the name to match against {@code agent} ACL rules
   */
  public Router.Wrapper guard(ManagedRegistry registry, String agent) {
    RoutePermissions permissions = new RoutePermissions(registry);
    return (route, permission, handler) -> {
      HttpHandler open = guardCatalog(route, handler, permissions);
      HttpHandler guarded =
          route.equals(RoutePermissions.EVENTS)
              ? call -> vet(call, open, (token, reply) -> filter(call, token, reply))
              : permissions
                  .toOperate(route, permission, agent)
                  .<HttpHandler>map(
                      needed -> call -> operate(call, permission, open, needed.apply(call)))
                  .orElse(open);
      return call -> (protectsAgentFrom(call) ? guarded : open).handle(call);
    };
  }

  private HttpHandler guardCatalog(
      String route, HttpHandler handler, RoutePermissions permissions) {
    Optional<HttpHandler> write =
        node.flatMap(own -> permissions.toWrite(route, own))
            .map(needed -> call -> write(call, handler, permissions, needed.apply(call)));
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

  /**
   * Returns the caller's Consul token, or the default token if it sent none. The OS user that runs
   * the agent defaults to the agent's own token instead, since that user can read the token file
   * anyway.
   */
  private ConsulToken tokenOf(HttpCall call) {
    return call.aclToken()
        .map(ConsulToken::of)
        .orElse(isOwner(call) ? authorizer.ownToken() : defaultToken);
  }

  private static boolean isOwner(HttpCall call) {
    return call.caller().identity().equals(Identity.OWNER);
  }

  private boolean couldBorrowPermissions(ConsulToken caller) {
    return differs(caller, authorizer.ownToken().secret());
  }

  private static boolean differs(ConsulToken caller, String held) {
    return !held.isEmpty()
        && !MessageDigest.isEqual(caller.secret().getBytes(UTF_8), held.getBytes(UTF_8));
  }

  // Agent routes.

  /**
   * Returns whether {@code agent} rules apply to this request. They apply only if Consul appears to
   * have ACLs enabled, so that a server outage cannot lock operators out of a cluster without ACLs.
   */
  private boolean protectsAgentFrom(HttpCall call) {
    return call.caller().identity().tokenName().isEmpty()
        && (authorizer.ownToken().isPresent() || defaultPolicy().equals(Optional.of("deny")));
  }

  /**
   * Authorizes a request and then runs it. Plain reads run first and are authorized afterward,
   * because they may need the request headers, which can be gone by the time authorization
   * completes.
   */
  private CompletionStage<HttpReply> operate(
      HttpCall call, Permission permission, HttpHandler handler, Set<AclPermission> needed) {
    return permission == Permission.READ
        ? vet(call, handler, (token, reply) -> release(reply, require(call, token, needed)))
        : require(call, tokenOf(call), needed)
            .thenComposeAsync(ok -> handler.handle(call), RequestPool.EXECUTOR);
  }

  // Writes.

  private CompletionStage<HttpReply> write(
      HttpCall call, HttpHandler handler, RoutePermissions permissions, Set<AclPermission> needed) {
    Optional<String> given = call.aclToken();
    ConsulToken caller = tokenOf(call);
    boolean vetted =
        !isOwner(call)
            && (couldBorrowPermissions(caller)
                || permissions.tokensOf(needed).anyMatch(held -> differs(caller, held.secret())));
    boolean registers = call.path().equals(RoutePermissions.REGISTER);
    ConsulToken writer = given.isPresent() ? caller : authorizer.ownToken();
    if (!vetted && !(registers && writer.isPresent())) {
      return handler.handle(call);
    }
    // Restrict the caller to the authorized services, unless this is a node-level write. As in
    // Consul, write access to a node allows removing any of its services.
    if (vetted && needed.stream().noneMatch(RoutePermissions::isOfNode)) {
      call.caller().restrictTo(needed.stream().map(AclPermission::segment).collect(toSet()));
    }
    // Copy the token into the query, because the headers are gone by the time the handler runs.
    HttpCall later = given.map(secret -> call.withParameter("token", secret)).orElse(call);
    CompletableFuture<Void> allowed = vetted ? require(call, caller, needed) : Futures.DONE;
    if (registers && given.isEmpty() && caller.isPresent() && couldBorrowPermissions(caller)) {
      // Unlike Consul, prefer the agent's token over the default token, because it is reloaded when
      // rotated. Fall back to the default if the agent's token lacks service:write.
      HttpCall withDefault = call.withParameter("token", caller.secret());
      return allowed
          .thenCompose(ok -> authorizer.denied(writer, needed).exceptionally(failure -> needed))
          .thenCompose(denied -> handler.handle(denied.isEmpty() ? later : withDefault));
    }
    return allowed
        .thenCompose(ok -> registers ? rejectIfDenied(call, writer, needed) : Futures.DONE)
        .thenCompose(ok -> handler.handle(later));
  }

  /**
   * Rejects a registration early if Consul would not allow the given token to write it. If the
   * servers do not respond quickly, the registration is accepted, because Consul checks it later
   * anyway.
   */
  private CompletableFuture<Void> rejectIfDenied(
      HttpCall call, ConsulToken writer, Set<AclPermission> needed) {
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

  /**
   * Runs a read and then authorizes the response. This can't be done up front, because new services
   * may appear while a query is blocked.
   */
  private CompletionStage<HttpReply> read(HttpCall call, HttpHandler handler, Vetting vetting) {
    return couldBorrowPermissions(tokenOf(call))
        ? vet(call, handler, vetting)
        : handler.handle(call);
  }

  private CompletionStage<HttpReply> vet(HttpCall call, HttpHandler handler, Vetting vetting) {
    ConsulToken token = tokenOf(call);
    return handler.handle(call).thenCompose(reply -> vetting.apply(token, reply));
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

  /**
   * Builds the filtered response. As in Consul, an anonymous caller is not told that entries were
   * removed.
   */
  private static HttpReply filtered(HttpReply reply, Bytes body, ConsulToken token) {
    HttpReply shorter = HttpReply.of(200, reply.headers(), body);
    return token.isPresent() ? shorter.withHeader(FILTERED, "true") : shorter;
  }

  // Authorization.

  private CompletableFuture<Void> require(
      HttpCall call, ConsulToken token, Set<AclPermission> needed) {
    return denied(token, needed)
        .thenAccept(denied -> refuseAny(call, "has no Consul token with", denied));
  }

  private static void refuseAny(HttpCall call, String reason, Set<AclPermission> denied) {
    if (!denied.isEmpty()) {
      throw call.refuse(reason + " the rule " + denied.iterator().next());
    }
  }

  private CompletableFuture<Set<AclPermission>> denied(
      ConsulToken token, Set<AclPermission> needed) {
    return authorizer
        .denied(token, needed)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    Futures.unwrap(failure) instanceof ConsulException e ? problem(e) : failure));
  }

  private static HttpProblem problem(ConsulException e) {
    return switch (e.kind()) {
      case DENIED -> new HttpProblem(403, "ACL not found"); // same message as Consul
      case RATE_LIMITED -> new HttpProblem(429, "could not check the ACL token: " + e.getMessage());
      default -> new HttpProblem(500, "could not check the ACL token: " + e.getMessage());
    };
  }

  /** Closes the authorizer. Later requests fail if they need authorization from the servers. */
  @Override
  public void close() {
    authorizer.close();
  }
}
