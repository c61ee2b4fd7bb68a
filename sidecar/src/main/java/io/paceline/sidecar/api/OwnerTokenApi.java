package io.paceline.sidecar.api;

import io.paceline.common.concurrent.SharedThreads;
import io.paceline.http.access.Right;
import io.paceline.http.routing.HttpProblem;
import io.paceline.http.routing.HttpReply;
import io.paceline.http.routing.Router;
import io.paceline.http.server.HttpServer;
import io.paceline.sidecar.secrets.OwnerToken;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Tells any client where the file of the {@link OwnerToken} is. Only its owner can read it. */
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
    routes.get(PATH, Right.NONE, call -> locate().thenApply(found -> HttpReply.json(call, found)));
  }

  /** Concurrent requests share one task, because they come from clients without a token. */
  private synchronized CompletableFuture<Location> locate() {
    if (last == null || last.isDone()) {
      last = server.thenApplyAsync(this::publish, SharedThreads.EXECUTOR);
    }
    return last;
  }

  /** A failure is not logged, because any client can repeat it. */
  private Location publish(HttpServer http) {
    try {
      return new Location(token.publish(http.address()).toString());
    } catch (IOException e) {
      throw new HttpProblem(500, "could not write the owner's token: " + e.getMessage());
    }
  }
}
