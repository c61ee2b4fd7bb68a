package io.paceline.sidecar.api;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import io.paceline.sidecar.http.HttpServer;
import io.paceline.sidecar.secrets.OwnerToken;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves the path of the {@link OwnerToken} file without requiring authentication. The file itself
 * is only readable by its owner.
 */
public final class OwnerTokenApi {
  public static final String PATH = "/v1/paceline/owner-token";

  private record Location(String file) {}

  private final OwnerToken token;
  private final CompletableFuture<HttpServer> server;
  private @Nullable CompletableFuture<Location> last; // guarded by this

  public OwnerTokenApi(OwnerToken token, CompletableFuture<HttpServer> server) {
    this.token = token;
    this.server = server;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        PATH, Permission.NONE, call -> locate().thenApply(found -> HttpReply.json(call, found)));
  }

  /**
   * Locates the token file. Concurrent requests share one task, to limit the work that
   * unauthenticated clients can cause.
   */
  private synchronized CompletableFuture<Location> locate() {
    if (last == null || last.isDone()) {
      last = server.thenApplyAsync(this::publish, SharedThreads.EXECUTOR);
    }
    return last;
  }

  /**
   * Writes the token file. Failures are not logged, because any client could use them to flood the
   * log.
   */
  private Location publish(HttpServer http) {
    try {
      return new Location(token.publish(http.address()).toString());
    } catch (IOException e) {
      throw new HttpProblem(500, "could not write the owner's token: " + e.getMessage());
    }
  }
}
