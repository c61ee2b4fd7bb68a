package io.paceline.sidecar.api;

import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Serves {@code /healthz}, which reports whether the threads that manage the agent's state are
 * responsive. It deliberately ignores problems with peers, Consul, the disk and the log, because
 * restarting the agent would not fix them. Thread-safe.
 */
public final class LivenessApi {
  private final Map<String, Supplier<CompletableFuture<?>>> threads;
  private final Duration timeout;

  // Guarded by this. Concurrent requests share one in-flight check, so that tasks do not pile up on
  // a stuck thread.
  private CompletableFuture<Void> round = Futures.DONE;
  private CompletableFuture<HttpReply> verdict = new CompletableFuture<>();

  /**
   * Creates the endpoint.
   *
   * @param threads a ping function for each thread, keyed by name. Each function submits a task to
   *     its thread and returns the task's future
   * @param timeout how long a task may wait before its thread is considered stuck
   */
  public LivenessApi(Map<String, Supplier<CompletableFuture<?>>> threads, Duration timeout) {
    this.threads = threads;
    this.timeout = timeout;
  }

  public void addTo(Router.Builder routes) {
    routes.get("/healthz", Permission.NONE, _ -> check());
  }

  private synchronized CompletableFuture<HttpReply> check() {
    if (round.isDone()) {
      Map<String, CompletableFuture<?>> tasks = new TreeMap<>();
      threads.forEach((name, task) -> tasks.put(name, task.get()));
      round = CompletableFuture.allOf(tasks.values().toArray(CompletableFuture<?>[]::new));
      verdict = SharedThreads.failAfter(timeout, round.copy()).handle((_, _) -> reply(tasks));
    }
    return verdict;
  }

  /**
   * Builds the response, reporting a thread as stuck if its task is still pending. Failed tasks are
   * not reported, because a failure means either that the thread ran the task or that the agent is
   * stopping.
   */
  private HttpReply reply(Map<String, CompletableFuture<?>> tasks) {
    String stuck =
        tasks.entrySet().stream()
            .filter(task -> !task.getValue().isDone())
            .map(task -> "the thread for " + task.getKey() + " is stuck\n")
            .collect(Collectors.joining());
    return stuck.isEmpty() ? HttpReply.text(200, "ok\n") : HttpReply.text(503, stuck);
  }
}
