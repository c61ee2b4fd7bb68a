package io.paceline.http.internal.routing;

import io.paceline.common.internal.concurrent.LoggedTask;
import io.paceline.http.internal.access.AclCheck;
import io.paceline.http.internal.access.AuditLog;
import io.paceline.http.internal.access.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Represents the client that sent a request, so that handlers can act on its behalf. Unless
 * otherwise noted, methods must be called on the connection's event loop.
 */
public final class HttpCaller {
  private static final String BEARER = "Bearer ";
  private static final String TOKEN = "X-Consul-Token";

  private volatile Function<String, @Nullable String> headers;
  private final Predicate<String> isServerToken;
  private final Identity identity;
  private final AuditLog audit;
  private final CompletableFuture<Void> disconnectAwaited = new CompletableFuture<>();
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
  private volatile @Nullable String change = ""; // null if the request has changed nothing
  private volatile @Nullable AclCheck acl; // null if Consul's ACLs don't apply
  private volatile boolean aclsSkipped;
  private volatile boolean lingering;

  /**
   * Creates the caller for a request received over the network.
   *
   * @param headers returns the first value of a request header, matching the name
   *     case-insensitively
   * @param isServerToken tests whether a token belongs to this server; such tokens are never
   *     forwarded
   */
  public HttpCaller(
      Function<String, @Nullable String> headers,
      Predicate<String> isServerToken,
      Identity identity,
      AuditLog audit) {
    this.headers = headers;
    this.isServerToken = isServerToken;
    this.identity = identity;
    this.audit = audit;
  }

  static HttpCaller inProcess() {
    return new HttpCaller(_ -> null, _ -> false, Identity.IN_PROCESS, AuditLog.NONE);
  }

  /** Returns the client's token name and permissions. Thread-safe. */
  public Identity identity() {
    return identity;
  }

  /** Subjects the caller to Consul's ACLs. Thread-safe. */
  public void restrictBy(AclCheck check) {
    acl = check;
  }

  /** Returns the check passed to {@link #restrictBy}, if it was called. Thread-safe. */
  public Optional<AclCheck> acl() {
    return Optional.ofNullable(acl);
  }

  /**
   * Records that Consul's ACLs were not consulted, because the agent held no token that the caller
   * could borrow. Thread-safe.
   */
  public void skipAcls() {
    aclsSkipped = true;
  }

  /** Returns whether {@link #skipAcls} was called. Thread-safe. */
  public boolean hasSkippedAcls() {
    return aclsSkipped;
  }

  /** Describes the change for the audit log when the path alone is not enough. Thread-safe. */
  public void changes(String what) {
    change = what;
  }

  /**
   * Excludes this request from the audit log. Use this for heartbeats and read-only PUTs.
   * Thread-safe.
   */
  public void changesNothing() {
    change = null;
  }

  Optional<String> change() {
    return Optional.ofNullable(change);
  }

  AuditLog audit() {
    return audit;
  }

  /** Returns the first value of a request header. Must be called before {@link #onDisconnect}. */
  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.apply(name));
  }

  /** Returns the request's tokens in Consul's order of precedence. */
  public static List<String> tokens(
      Function<String, @Nullable String> headers, Map<String, List<String>> query) {
    List<String> tokens = new ArrayList<>(0);
    List<String> inQuery = query.getOrDefault("token", List.of());
    add(tokens, inQuery.isEmpty() ? null : inQuery.getFirst());
    add(tokens, headers.apply(TOKEN));
    String authorization = headers.apply("Authorization");
    if (authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      add(tokens, authorization.substring(BEARER.length()));
    }
    return tokens;
  }

  private static void add(List<String> tokens, @Nullable String token) {
    if (token != null && !token.isBlank()) {
      tokens.add(token.strip());
    }
  }

  Optional<String> aclToken(Map<String, List<String>> query) {
    return tokens(headers, query).stream().filter(isServerToken.negate()).findFirst();
  }

  /**
   * Registers an action to run if the client disconnects before the reply is sent. It runs
   * immediately if the client is already gone. Thread-safe, because a handler may resume on another
   * thread after an asynchronous step such as an ACL check.
   */
  public void onDisconnect(Runnable action) {
    disconnected.thenRun(LoggedTask.of(action));
    disconnectAwaited.complete(null);
  }

  /**
   * Records that the request has taken effect and that its reply is delayed on purpose, so that a
   * stopping server does not wait for it. Thread-safe.
   */
  public void linger() {
    lingering = true;
  }

  // Methods called by the server.

  /** Returns whether the handler has called {@link #linger}. */
  public boolean isLingering() {
    return lingering;
  }

  /** Returns whether the handler has called {@link #onDisconnect}. */
  public boolean awaitsDisconnect() {
    return disconnectAwaited.isDone();
  }

  /**
   * Runs the action as soon as the handler has called {@link #onDisconnect}. The action may run on
   * any thread.
   */
  public void whenAwaitsDisconnect(Runnable action) {
    disconnectAwaited.thenRun(action);
  }

  /**
   * Releases the request headers to save memory, since thousands of queries may be blocked at once.
   * Only the Consul token is kept, for the audit log.
   */
  public void releaseHeaders() {
    String token = aclToken(Map.of()).orElse(null);
    headers = name -> name.equals(TOKEN) ? token : null;
  }

  /** Tells the handler that the client has disconnected. */
  public void disconnected() {
    disconnected.complete(null);
  }
}
