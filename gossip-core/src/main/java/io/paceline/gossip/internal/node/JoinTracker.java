package io.paceline.gossip.internal.node;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.common.internal.validation.DisplayText;
import io.paceline.gossip.internal.engine.EngineEvent.SeedTried;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks pending joins. A seed counts as reached once any of its addresses responds, and as failed
 * once all of them have failed. Confined to the engine's thread.
 */
final class JoinTracker {
  private final List<Join> joins = new ArrayList<>();

  private static final class Join {
    final CompletableFuture<Integer> result;
    final Set<String> open;
    int reached;
    final List<String> errors = new ArrayList<>();

    Join(CompletableFuture<Integer> result, List<String> seeds) {
      this.result = result;
      this.open = new LinkedHashSet<>(seeds);
    }

    void settle(String seed, boolean success, Optional<String> error) {
      if (open.remove(seed)) {
        reached += success ? 1 : 0;
        error.ifPresent(
            text -> errors.add("could not join " + seed + ": " + DisplayText.excerpt(text)));
      }
    }

    /**
     * Completes the join if no seeds are pending. The future is completed outside the engine thread
     * because it may run user callbacks.
     */
    boolean finishIfSettled() {
      if (!open.isEmpty()) {
        return false;
      }
      if (reached > 0 || errors.isEmpty()) {
        SharedThreads.complete(result, reached);
      } else {
        fail(new IOException(String.join("; ", errors)));
      }
      return true;
    }

    void fail(Exception cause) {
      SharedThreads.fail(result, cause);
    }
  }

  /** Starts tracking a join. {@code result} completes once the engine has tried the given seeds. */
  void add(CompletableFuture<Integer> result, List<String> seeds) {
    joins.add(new Join(result, seeds));
    joins.removeIf(Join::finishIfSettled);
  }

  void onTried(SeedTried tried) {
    boolean success = tried.error().isEmpty();
    if (success || tried.pending() == 0) {
      settle(tried.seed(), success, tried.error());
    }
  }

  void onUnresolved(String seed) {
    settle(seed, false, Optional.of("could not resolve its address"));
  }

  /**
   * Records that a seed lists only the local address. Such a seed counts as neither reached nor
   * failed.
   */
  void onLocal(String seed) {
    settle(seed, false, Optional.empty());
  }

  private void settle(String seed, boolean success, Optional<String> error) {
    joins.forEach(join -> join.settle(seed, success, error));
    joins.removeIf(Join::finishIfSettled);
  }

  void close() {
    joins.forEach(join -> join.fail(new IllegalStateException("the node is closed")));
    joins.clear();
  }
}
