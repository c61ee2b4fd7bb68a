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
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** Holds the futures of the user events and messages that the engine has queued. Thread-safe. */
final class SendTracker {
  /**
   * One event or message.
   *
   * @param result the application's future, which it may cancel or block with a callback
   * @param ended completes when the engine is done with it, and never fails
   */
  private record Send(CompletableFuture<Void> result, CompletableFuture<Void> ended) {}

  private final AtomicLong tokens = new AtomicLong();
  private final Map<Long, Send> pending = new ConcurrentHashMap<>();

  /** Submits the command for a new token. The future completes with {@link EngineEvent.Sent}. */
  CompletableFuture<Void> start(NettyDriver driver, LongFunction<Command> command) {
    long token = tokens.incrementAndGet();
    Send send = new Send(new CompletableFuture<>(), new CompletableFuture<>());
    pending.put(token, send);
    driver
        .commands(List.of(command.apply(token)))
        .exceptionally(
            rejection -> {
              pending.remove(token);
              send.ended.complete(null);
              SharedThreads.fail(send.result, rejection);
              return null;
            });
    return send.result;
  }

  /**
   * Returns a future that completes when all events and messages so far have been sent or have
   * failed. It never fails, and its callbacks must not block.
   */
  CompletableFuture<Void> flushed() {
    return CompletableFuture.allOf(
        pending.values().stream().map(Send::ended).toArray(CompletableFuture<?>[]::new));
  }

  /** Returns the number of events and messages whose futures have not completed. */
  int unfinished() {
    return pending.size();
  }

  void onSent(EngineEvent.Sent sent) {
    List<Send> sends =
        sent.tokens().stream().map(pending::remove).filter(Objects::nonNull).toList();
    if (sent.error().isPresent()) {
      fail(sends, new IOException(sent.error().get()));
    } else {
      end(sends, result -> result.complete(null));
    }
  }

  void close() {
    fail(pending.values(), new IllegalStateException("the node is closed"));
  }

  private static void fail(Collection<Send> sends, Exception cause) {
    end(sends, result -> result.completeExceptionally(cause));
  }

  /**
   * One task completes all the futures, because a task for each could start thousands of threads.
   */
  private static void end(Collection<Send> sends, Consumer<CompletableFuture<Void>> completion) {
    SharedThreads.EXECUTOR.execute(() -> sends.forEach(send -> completion.accept(send.result)));
    sends.forEach(send -> send.ended.complete(null));
  }
}
