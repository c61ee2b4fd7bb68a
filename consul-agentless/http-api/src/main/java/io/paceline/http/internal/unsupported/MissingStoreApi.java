package io.paceline.http.internal.unsupported;

import io.paceline.common.internal.ratelimit.RepeatFilter;
import io.paceline.http.internal.access.Permission;
import io.paceline.http.internal.blocking.BlockingQueries;
import io.paceline.http.internal.routing.HttpCall;
import io.paceline.http.internal.routing.HttpReply;
import io.paceline.http.internal.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds with 501 to key/value, session, transaction and prepared query requests if the agent
 * runs without {@code --consul}. Clients would misread a 404 as "no such key". Thread-safe.
 */
public final class MissingStoreApi {
  /** The paths of the APIs whose state is stored only on the Consul servers. */
  private static final List<String> STORE_PATHS =
      List.of("/v1/kv/", "/v1/session/", "/v1/txn", "/v1/query", "/v1/query/");

  private static final Logger log = LoggerFactory.getLogger(MissingStoreApi.class);

  private static final String REASON =
      "key/value, sessions, transactions and prepared queries need Consul's servers; start the agent with --consul";
  private static final HttpReply REPLY =
      HttpReply.text(501, REASON).withHeader("X-Consul-Index", "1");

  private final RepeatFilter warnings = new RepeatFilter();

  public void addTo(Router.Builder routes) {
    STORE_PATHS.forEach(api -> routes.any(api, Permission.READ, call -> reject(api, call)));
  }

  /**
   * Rejects a request. A blocking query is first held for its wait time, so that a watcher does not
   * retry in a tight loop.
   */
  private CompletionStage<HttpReply> reject(String api, HttpCall call) {
    warn(api);
    Duration wait = BlockingQueries.blockingTime(call);
    CompletableFuture<HttpReply> reply = new CompletableFuture<>();
    if (wait.isZero()) {
      reply.complete(REPLY);
    } else {
      reply.completeOnTimeout(REPLY, wait.toNanos(), TimeUnit.NANOSECONDS);
      // Complete early if the client disconnects, to cancel the timeout.
      call.caller().onDisconnect(() -> reply.complete(REPLY));
    }
    return reply;
  }

  /**
   * Logs a warning. Only the path prefix is logged, because the rest of the path may contain an ID
   * that grants access.
   */
  private void warn(String api) {
    if (warnings.isNew(api, System.nanoTime())) {
      log.warn(
          "rejected a request to {} with 501, so its client gets no configuration or locks: {}",
          api,
          REASON);
    }
  }
}
