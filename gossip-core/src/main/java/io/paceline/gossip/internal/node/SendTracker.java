package io.paceline.gossip.internal.node;

import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.engine.EngineEvent;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Holds the futures of the user events and messages that the engine has queued. Thread-safe. */
final class SendTracker {
  private final AtomicLong tokens = new AtomicLong();
  private final Map<Long, CompletableFuture<Void>> pending = new ConcurrentHashMap<>();

  /** Submits the command for a new token. The future completes with {@link EngineEvent.Sent}. */
  CompletableFuture<Void> start(NettyDriver driver, LongFunction<Command> command) {
    long token = tokens.incrementAndGet();
    CompletableFuture<Void> result = new CompletableFuture<>();
    pending.put(token, result);
    driver
        .commands(List.of(command.apply(token)))
        .exceptionally(
            rejection -> {
              pending.remove(token);
              SharedThreads.fail(result, rejection);
              return null;
            });
    return result;
  }

  /** Returns the number of events and messages whose futures have not completed. */
  int unfinished() {
    return pending.size();
  }

  /**
   * One task completes all the futures, because a task for each could start thousands of threads.
   */
  void onSent(EngineEvent.Sent sent) {
    List<CompletableFuture<Void>> results =
        sent.tokens().stream().map(pending::remove).filter(Objects::nonNull).toList();
    if (sent.error().isPresent()) {
      fail(results, new IOException(sent.error().get()));
    } else {
      SharedThreads.EXECUTOR.execute(() -> results.forEach(result -> result.complete(null)));
    }
  }

  void close() {
    fail(pending.values(), new IllegalStateException("the node is closed"));
  }

  private static void fail(Collection<CompletableFuture<Void>> results, Exception cause) {
    SharedThreads.EXECUTOR.execute(
        () -> results.forEach(result -> result.completeExceptionally(cause)));
  }
}
