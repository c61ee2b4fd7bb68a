package io.paceline.gossip.node;

import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.catalog.source.MemorySource;
import io.paceline.common.concurrent.Futures;
import io.paceline.common.concurrent.SharedThreads;
import io.paceline.gossip.engine.Command;
import io.paceline.gossip.transport.NettyDriver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Connects the engine's acks with the node's callers and listeners. Thread-safe. */
final class AckTracker {
  /**
   * The outcome for a node that has not found its cluster or is partitioned, and so cannot name the
   * missing members.
   */
  private static final Acknowledgements ISOLATED =
      Acknowledgements.of(0, List.of("members that are out of reach"));

  private final NettyDriver driver;
  private final MemorySource catalog;
  private final AtomicLong tokens = new AtomicLong();
  private final Map<Long, CompletableFuture<Acknowledgements>> waiting = new ConcurrentHashMap<>();

  AckTracker(NettyDriver driver, MemorySource catalog) {
    this.driver = driver;
    this.catalog = catalog;
  }

  /**
   * Waits for peer acks and for local listeners, because this node may also be a client of its own
   * services.
   */
  CompletableFuture<Acknowledgements> await() {
    long token = tokens.incrementAndGet();
    CompletableFuture<Acknowledgements> ofPeers = new CompletableFuture<>();
    waiting.put(token, ofPeers);
    return driver
        .commands(List.of(new Command.AwaitAcks(token)))
        .thenCompose(begun -> catalog.delivered())
        .thenCompose(delivered -> ofPeers)
        .whenCompleteAsync((outcome, failure) -> waiting.remove(token), SharedThreads.EXECUTOR);
  }

  void onAcknowledged(long token, Acknowledgements outcome) {
    CompletableFuture<Acknowledgements> ofPeers = waiting.get(token);
    if (ofPeers != null) {
      boolean knowsMembers = catalog.snapshot().sourceFreshness().isCurrent();
      ofPeers.complete(knowsMembers ? outcome : outcome.and(ISOLATED));
    }
  }

  void onDeliveryAwaited() {
    Futures.logFailure(
        catalog.delivered().thenRun(() -> driver.commands(List.of(new Command.Delivered()))));
  }

  void close() {
    waiting.values().forEach(ofPeers -> ofPeers.completeExceptionally(driver.stopped()));
  }
}
