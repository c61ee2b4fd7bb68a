package io.paceline.gossip.internal.node;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.cluster.KeyringReport;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Holds the futures of this node's running key operations. Confined to the engine's thread. */
final class KeyOperationTracker {
  private final Map<Long, CompletableFuture<KeyringReport>> running = new LinkedHashMap<>();

  /** Returns a future for the report of an operation that the engine has just accepted. */
  CompletableFuture<KeyringReport> add(long token) {
    CompletableFuture<KeyringReport> result = new CompletableFuture<>();
    running.put(token, result);
    return result;
  }

  void onFinished(long token, KeyringReport report) {
    CompletableFuture<KeyringReport> result = running.remove(token);
    if (result != null) {
      SharedThreads.complete(result, report);
    }
  }

  void close() {
    for (CompletableFuture<KeyringReport> result : running.values()) {
      SharedThreads.fail(result, new IllegalStateException("the node is closed"));
    }
    running.clear();
  }
}
