package io.paceline.http.internal.routing;

import static java.util.Objects.requireNonNull;

import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.consul.internal.json.UnsupportedFieldException;
import io.paceline.http.internal.access.Permission;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches a request by method and path, and turns every failure into a response. A route that
 * ends in {@code /} matches all paths below it; the remainder is {@link HttpCall#rest}. The route
 * {@code /} matches only itself. Immutable and thread-safe.
 *
 * <p>Every route declares a {@link Permission}. The router rejects clients that lack it, and writes
 * every change to the audit log.
 */
public final class Router implements HttpHandler {
  /** The response for a path that has no route. */
  public static final HttpReply NOT_FOUND =
      HttpReply.text(404, "Invalid URL path: not a recognized HTTP API endpoint\n");

  private static final Logger log = LoggerFactory.getLogger(Router.class);
  private static final RepeatFilter FAILURES = new RepeatFilter();

  private static final String ANY = "*";

  private record Route(
      String method, boolean alsoPost, Permission permission, HttpHandler handler) {
    List<String> methods() {
      // Allow HEAD on unauthenticated routes, for probes such as wget --spider. As in Consul, the
      // other GET routes reject it.
      if (method.equals("GET") && permission == Permission.NONE) {
        return List.of(method, "HEAD");
      }
      return alsoPost ? List.of(method, "POST") : List.of(method);
    }

    boolean takes(String asked) {
      return method.equals(ANY) || methods().contains(asked);
    }
  }

  private final Map<String, Route> routes;

  private Router(Map<String, Route> routes) {
    this.routes = new LinkedHashMap<>(routes);
  }

  /** Returns an empty builder. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the permission that each route requires. The keys have the form {@code GET /metrics},
   * and {@code *} stands for any method.
   */
  public Map<String, Permission> permissions() {
    Map<String, Permission> permissions = new LinkedHashMap<>();
    routes.forEach(
        (path, route) -> permissions.put(route.method() + " " + path, route.permission()));
    return permissions;
  }

  /** Handles a request. The stage never fails: errors become 4xx or 5xx responses. */
  @Override
  public CompletionStage<HttpReply> handle(HttpCall call) {
    CompletionStage<HttpReply> reply;
    try {
      reply = dispatch(call);
    } catch (RuntimeException | Error e) {
      reply = CompletableFuture.failedStage(e);
    }
    // Avoid capturing the call, which thousands of blocking queries would keep in memory.
    String method = call.method();
    String path = call.path();
    return reply.exceptionally(failure -> failed(method, path, failure));
  }

  private CompletionStage<HttpReply> dispatch(HttpCall call) {
    String key = longestRoute(call.path());
    Route route = key.isEmpty() ? null : routes.get(key);
    if (route == null) {
      return done(NOT_FOUND);
    }
    if (call.method().equals("OPTIONS")) {
      return done(HttpReply.empty().withHeader("Allow", allow(route)));
    }
    if (!route.takes(call.method())) {
      return done(
          HttpReply.text(405, "method " + call.method() + " not allowed")
              .withHeader("Allow", allow(route)));
    }
    call.require(route.permission());
    CompletionStage<HttpReply> reply =
        route.handler().handle(call.withRest(call.path().substring(key.length())));
    return call.isRead() ? reply : reply.thenApply(made -> audited(call, made));
  }

  /** Audits a write if it succeeded, or if it returned 500 and may be partially applied. */
  private static HttpReply audited(HttpCall call, HttpReply reply) {
    if (reply.status() < 400 || reply.status() == 500) {
      call.auditChange(reply.status());
    }
    return reply;
  }

  /** Returns the exact route or the longest matching prefix route, or "" if none matches. */
  public String longestRoute(String path) {
    String candidate = path;
    while (!candidate.isEmpty() && !routes.containsKey(candidate)) {
      int slash = candidate.lastIndexOf('/', candidate.length() - 2);
      candidate = slash <= 0 ? "" : candidate.substring(0, slash + 1);
    }
    return candidate;
  }

  private static String allow(Route route) {
    return route.method().equals(ANY)
        ? "OPTIONS,GET,PUT,DELETE"
        : "OPTIONS," + String.join(",", route.methods());
  }

  private static HttpReply failed(String method, String path, Throwable failure) {
    Throwable cause = Futures.unwrap(failure);
    if (cause instanceof HttpProblem problem) {
      return problem.reply();
    }
    if (cause instanceof IllegalArgumentException) {
      int status = cause instanceof UnsupportedFieldException ? 501 : 400;
      return HttpReply.text(status, String.valueOf(cause.getMessage()));
    }
    if (cause instanceof IOException) { // an environmental problem, such as a full disk
      if (FAILURES.isNew(cause, System.nanoTime())) {
        log.warn("{} {} failed: {}", method, path, cause.getMessage());
      }
      return HttpReply.text(500, String.valueOf(cause.getMessage()));
    }
    if (FAILURES.isNew(cause, System.nanoTime())) {
      log.error("{} {} failed; please report this internal error", method, path, cause);
    }
    return HttpReply.text(500, "internal error, see the agent's log");
  }

  private static CompletionStage<HttpReply> done(HttpReply reply) {
    return CompletableFuture.completedStage(reply);
  }

  /** Middleware that decorates a route's handler. */
  @FunctionalInterface
  public interface Wrapper {
    /** Returns the handler to use in place of the original. */
    HttpHandler wrap(String path, Permission permission, HttpHandler handler);
  }

  /** Builds a router. Each path can have only one handler. */
  public static final class Builder {
    private final Map<String, Route> routes = new LinkedHashMap<>();

    private Supplier<CompletionStage<Void>> visible = () -> CompletableFuture.completedStage(null);

    private Wrapper wrapper = (_, _, handler) -> handler;

    private Builder() {}

    /** Applies a wrapper to every route that {@code adder} adds, inside any enclosing wrapper. */
    public Builder wrapped(Wrapper around, Consumer<Builder> adder) {
      Wrapper before = wrapper;
      wrapper =
          (path, permission, handler) ->
              before.wrap(path, permission, around.wrap(path, permission, handler));
      adder.accept(this);
      wrapper = before;
      return this;
    }

    /**
     * Sets the stage that {@link #write} routes wait for before responding. Affects only routes
     * added after this call.
     */
    public Builder afterWrite(Supplier<CompletionStage<Void>> value) {
      visible = value;
      return this;
    }

    /** Adds a route for GET. */
    public Builder get(String path, Permission permission, HttpHandler handler) {
      return add("GET", path, permission, handler);
    }

    /** Adds a route for PUT. */
    public Builder put(String path, Permission permission, HttpHandler handler) {
      return add("PUT", path, permission, handler);
    }

    /** Adds a PUT route that responds only once its change is visible to reads. */
    public Builder write(String path, Permission permission, HttpHandler handler) {
      Supplier<CompletionStage<Void>> awaited = visible;
      return put(
          path,
          permission,
          call -> handler.handle(call).thenCompose(reply -> awaited.get().thenApply(_ -> reply)));
    }

    /**
     * Makes an existing route accept POST too. Browsers send cross-origin POSTs without a
     * preflight, so this is safe only because the server rejects all POSTs from web pages.
     */
    public Builder alsoPost(String path) {
      Route route = requireNonNull(routes.get(path), path);
      routes.put(
          path,
          new Route(route.method(), /* alsoPost= */ true, route.permission(), route.handler()));
      return this;
    }

    /** Adds a route for all methods. The handler may {@link HttpCall#require} more permissions. */
    public Builder any(String path, Permission permission, HttpHandler handler) {
      return add(ANY, path, permission, handler);
    }

    private Builder add(String method, String path, Permission permission, HttpHandler handler) {
      if (routes.putIfAbsent(
              path,
              new Route(
                  method,
                  /* alsoPost= */ false,
                  requireNonNull(permission, "permission"),
                  wrapper.wrap(path, permission, handler)))
          != null) {
        throw new IllegalArgumentException("two routes for " + path);
      }
      return this;
    }

    /** Creates a router with the routes that were added so far. */
    public Router build() {
      return new Router(routes);
    }
  }
}
