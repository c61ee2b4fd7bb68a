package io.paceline.http.internal.routing;

import com.google.auto.value.AutoValue;
import io.paceline.catalog.Bytes;
import io.paceline.consul.internal.message.AclPermission;
import io.paceline.http.internal.access.Identity;
import io.paceline.http.internal.access.Permission;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A fully read and decoded HTTP request. */
@AutoValue
public abstract class HttpCall {
  /**
   * Matches paths that contain the ID of a session, a prepared query or a legacy ACL token. These
   * IDs grant access, so they must not be logged.
   */
  private static final Pattern SECRET_ID =
      Pattern.compile("^(/v1/(?:session|acl)/[^/]*/|/v1/query/).+");

  HttpCall() {}

  /** Creates a request from the given client. */
  public static HttpCall of(
      String method,
      String path,
      String rest,
      Map<String, List<String>> query,
      Bytes body,
      HttpCaller caller) {
    return new AutoValue_HttpCall(
        method, path, rest, Collections.unmodifiableMap(new LinkedHashMap<>(query)), body, caller);
  }

  /** Creates an in-process request, which has no headers and all permissions. */
  public static HttpCall of(
      String method, String path, String rest, Map<String, List<String>> query, Bytes body) {
    return of(method, path, rest, query, body, HttpCaller.inProcess());
  }

  /** The method, in upper case. */
  public abstract String method();

  /** The path, percent-decoded and without the query. */
  public abstract String path();

  /** The rest of the path after the route prefix; empty for exact-match routes. */
  public abstract String rest();

  /** The query parameters. A parameter without {@code =} has the empty string as its value. */
  public abstract Map<String, List<String>> query();

  /** The body; empty if there is none. */
  public abstract Bytes body();

  /** The client that sent the request. */
  public abstract HttpCaller caller();

  /** Returns the caller's Consul token, ignoring Paceline tokens. Thread-safe. */
  public Optional<String> aclToken() {
    return caller().aclToken(query());
  }

  /** Returns whether the method is GET or HEAD. */
  public boolean isRead() {
    return method().equals("GET") || method().equals("HEAD");
  }

  /**
   * Checks that the client has a permission. Thread-safe.
   *
   * @throws HttpProblem with status 403 if the client lacks it
   */
  public void require(Permission permission) {
    if (!caller().identity().has(permission)) {
      throw refuse(
          permission == Permission.KEYS
              ? "needs a token with the operate permission"
              : "lacks the " + permission.name().toLowerCase(Locale.ROOT) + " permission");
    }
  }

  /**
   * Checks permissions against Consul's ACLs, if they apply to the caller. Thread-safe.
   *
   * @return a future that fails with an {@link HttpProblem} unless the servers grant all of them
   */
  public CompletableFuture<Void> authorize(Set<AclPermission> needed) {
    return denied(needed)
        .thenAccept(
            denied -> {
              if (!denied.isEmpty()) {
                throw refuseByAcls("has no Consul token with the rule " + denied.iterator().next());
              }
            });
  }

  /**
   * Responds with the entries that Consul's ACLs let the caller read. As in Consul, only a caller
   * with a token is told that some were removed.
   */
  public <T> CompletableFuture<HttpReply> replyWithReadable(
      List<T> entries, Function<T, AclPermission> needed, Function<Stream<T>, Object> body) {
    return denied(entries.stream().map(needed).collect(Collectors.toSet()))
        .thenApply(
            denied -> {
              Stream<T> readable = entries.stream().filter(e -> !denied.contains(needed.apply(e)));
              HttpReply reply = HttpReply.json(this, body.apply(readable));
              return denied.isEmpty() || aclToken().isEmpty()
                  ? reply
                  : reply.withHeader("X-Consul-Results-Filtered-By-Acls", "true");
            });
  }

  private CompletableFuture<Set<AclPermission>> denied(Set<AclPermission> wanted) {
    return caller()
        .acl()
        .map(acl -> acl.denied().apply(wanted))
        .orElseGet(() -> CompletableFuture.completedFuture(Set.of()));
  }

  /**
   * Writes a denied request to the audit log and returns the 403 to throw. Thread-safe.
   *
   * @param reason the text that follows the client's name in the message
   */
  public HttpProblem refuse(String reason) {
    return refuse(caller().identity().toString(), reason);
  }

  /**
   * Like {@link #refuse(String)}, for a denial by Consul's ACLs. A Paceline token would not lift
   * it, so the message does not say that the client has none.
   */
  public HttpProblem refuseByAcls(String reason) {
    return refuse(caller().identity().name(), reason);
  }

  private HttpProblem refuse(String client, String reason) {
    auditRefusal(reason);
    return new HttpProblem(
        403, "Permission denied: " + client + " " + reason); // same prefix as in Consul
  }

  /** Writes a denied request to the audit log, like {@link #refuse}, but creates no exception. */
  public void auditRefusal(String reason) {
    caller().audit().refused(client(), toString(), reason);
  }

  /**
   * Writes the request to the audit log. The router does this automatically for requests that
   * change state. Thread-safe.
   */
  public void audit(String detail) {
    caller().audit().allowed(client(), detail.isEmpty() ? toString() : this + " (" + detail + ")");
  }

  /** Audits a write as one that the Consul servers handle, instead of as a change. Thread-safe. */
  public void auditForwarded() {
    caller().changesNothing();
    caller().audit().forwarded(client(), toString());
  }

  private Identity client() {
    return aclToken().map(caller().identity()::withConsulToken).orElse(caller().identity());
  }

  void auditChange(int status) {
    caller().change().ifPresent(what -> audit(status < 400 ? what : (what + " failed").strip()));
  }

  HttpCall withRest(String value) {
    return of(method(), path(), value, query(), body(), caller());
  }

  /** Returns {@link #rest}, or throws Consul's 400 response "Missing WHAT" if it is empty. */
  public String requireRest(String what) {
    if (rest().isEmpty()) {
      throw new HttpProblem(400, "Missing " + what);
    }
    return rest();
  }

  /**
   * Returns a copy with the query parameter set to the given value, replacing any existing values.
   */
  public HttpCall withParameter(String name, String value) {
    Map<String, List<String>> changed = new LinkedHashMap<>(query());
    changed.put(name, List.of(value));
    return of(method(), path(), rest(), changed, body(), caller());
  }

  /** Returns a copy with the given body. */
  public HttpCall withBody(Bytes value) {
    return of(method(), path(), rest(), query(), value, caller());
  }

  /** Returns whether the query parameter is present, with or without a value. */
  public boolean has(String parameter) {
    return query().containsKey(parameter);
  }

  /** Returns the first value of a parameter. */
  public Optional<String> parameter(String name) {
    return parameters(name).stream().findFirst();
  }

  /** Returns all values of a parameter, in the order given. */
  public List<String> parameters(String name) {
    return query().getOrDefault(name, List.of());
  }

  /**
   * Returns the method and path. The query and the body are omitted because they may contain a
   * token.
   */
  @Override
  public final String toString() {
    return method() + " " + SECRET_ID.matcher(path()).replaceFirst("$1...");
  }
}
