package io.paceline.gossip.internal.node;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.cluster.QueryResult;
import io.paceline.gossip.internal.serf.ReceivedQuery;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tracks this node's pending queries and key operations, and the handlers of incoming queries.
 * Confined to the engine's thread, except for the handlers.
 */
final class QueryTracker {
  private final Map<Long, CompletableFuture<QueryResult>> queries = new LinkedHashMap<>();
  private final Map<Long, CompletableFuture<KeyringReport>> keyOperations = new LinkedHashMap<>();
  private final Map<String, Consumer<ReceivedQuery>> handlers = new ConcurrentHashMap<>();

  void addQuery(long token, CompletableFuture<QueryResult> result) {
    queries.put(token, result);
  }

  void addKeyOperation(long token, CompletableFuture<KeyringReport> result) {
    keyOperations.put(token, result);
  }

  void onFinished(long token, QueryResult finished) {
    CompletableFuture<QueryResult> result = queries.remove(token);
    if (result != null) {
      SharedThreads.complete(result, finished);
    }
  }

  void onKeysOperated(long token, KeyringReport report) {
    CompletableFuture<KeyringReport> result = keyOperations.remove(token);
    if (result != null) {
      SharedThreads.complete(result, report);
    }
  }

  /** Passes a query to its handler, or drops it if there is none. */
  void onQuery(ReceivedQuery query) {
    Consumer<ReceivedQuery> handler = handlers.get(query.name());
    if (handler != null) {
      handler.accept(query);
    }
  }

  /**
   * Registers a handler for a query name. Returns false if one is already registered. Thread-safe.
   */
  boolean addHandler(String name, Consumer<ReceivedQuery> handler) {
    return handlers.putIfAbsent(name, handler) == null;
  }

  /** Removes a handler. Thread-safe. */
  void removeHandler(String name, Consumer<ReceivedQuery> handler) {
    handlers.remove(name, handler);
  }

  void close() {
    queries.values().forEach(QueryTracker::fail);
    queries.clear();
    keyOperations.values().forEach(QueryTracker::fail);
    keyOperations.clear();
  }

  private static void fail(CompletableFuture<?> result) {
    IllegalStateException closed = new IllegalStateException("the node is closed");
    SharedThreads.fail(result, closed);
  }
}
