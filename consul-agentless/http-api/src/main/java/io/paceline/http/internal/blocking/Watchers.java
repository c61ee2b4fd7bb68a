package io.paceline.http.internal.blocking;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpHandler;
import io.paceline.http.internal.routing.HttpProblem;
import io.paceline.http.internal.routing.HttpReply;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks the applications that watch the catalog through this agent, so that a drain can wait for
 * them to catch up. Thread-safe.
 *
 * <p>These applications tag each blocking query with {@code ?watcher=} and don't send the next
 * query until their load balancer has applied the response. A watcher is therefore up to date while
 * its query is blocked. Once the query returns, the watcher is <em>behind</em> until its next query
 * blocks.
 */
public final class Watchers {
  /** How long a drain waits for a lagging watcher. The same timeout applies to Java listeners. */
  public static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(500);

  static final String PARAMETER = "watcher";

  private static final int MAX_ID_CHARS = 64;
  private static final int MAX_BACKLOG = 10_000;

  private final Duration timeout;

  /**
   * One future for each lagging watcher, which completes when the watcher catches up or times out.
   */
  private final Map<String, CompletableFuture<Void>> behind = new HashMap<>(); // guarded by this

  public Watchers(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Wraps a blocking query handler to track watchers. Any pending reply is treated as a blocked
   * query, so the handler must not delay its reply for any other reason.
   */
  public HttpHandler tracking(HttpHandler read) {
    return call -> call.has(PARAMETER) ? track(call, read) : read.handle(call);
  }

  private CompletionStage<HttpReply> track(HttpCall call, HttpHandler read) {
    String watcher = call.parameter(PARAMETER).orElse("");
    if (watcher.length() > MAX_ID_CHARS) {
      throw new HttpProblem(400, "?watcher may have at most " + MAX_ID_CHARS + " characters");
    }
    CompletableFuture<HttpReply> reply = read.handle(call).toCompletableFuture();
    CompletionStage<HttpReply> noted = reply.thenApply(made -> onReply(watcher, made));
    onQuery(watcher, reply);
    return noted;
  }

  private synchronized void onQuery(String watcher, CompletableFuture<HttpReply> reply) {
    CompletableFuture<Void> caughtUp = reply.isDone() ? null : behind.remove(watcher);
    if (caughtUp != null) {
      SharedThreads.complete(caughtUp, null);
    }
  }

  private synchronized HttpReply onReply(String watcher, HttpReply reply) {
    if (reply.status() == 200 && behind.size() < MAX_BACKLOG && !behind.containsKey(watcher)) {
      CompletableFuture<Void> caughtUp = new CompletableFuture<>();
      behind.put(watcher, caughtUp);
      SharedThreads.completeAfter(timeout, caughtUp, null).thenRun(() -> forget(watcher, caughtUp));
    }
    return reply;
  }

  private synchronized void forget(String watcher, CompletableFuture<Void> caughtUp) {
    behind.remove(watcher, caughtUp);
  }

  /** Completes when all currently lagging watchers have caught up or timed out. */
  public synchronized CompletableFuture<Void> caughtUp() {
    return CompletableFuture.allOf(behind.values().toArray(CompletableFuture<?>[]::new));
  }
}
