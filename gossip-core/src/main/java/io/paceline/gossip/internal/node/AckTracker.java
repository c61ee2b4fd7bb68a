package io.paceline.gossip.internal.node;

import io.paceline.catalog.internal.source.MemorySource;
import io.paceline.catalog.registry.Acknowledgements;
import io.paceline.common.internal.concurrent.Futures;
import io.paceline.common.internal.concurrent.SharedThreads;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks callers that are waiting for peer acks, and notifies the engine once changes have reached
 * local listeners. Thread-safe.
 */
final class AckTracker {
  /**
   * The result reported when this node has not loaded the catalog of its cluster, and therefore
   * cannot tell which members failed to ack.
   */
  private static final Acknowledgements OUT_OF_REACH =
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
   * Returns a future that waits for peer acks and for delivery to local listeners. Local listeners
   * are included because this node may be a client of its own services.
   */
  CompletableFuture<Acknowledgements> await() {
    long token = tokens.incrementAndGet();
    CompletableFuture<Acknowledgements> ofPeers = new CompletableFuture<>();
    waiting.put(token, ofPeers);
    return driver
        .commands(List.of(new Command.AwaitAcks(token)))
        .thenCompose(_ -> catalog.delivered())
        .thenCompose(_ -> ofPeers)
        .whenCompleteAsync((_, _) -> waiting.remove(token), SharedThreads.EXECUTOR);
  }

  void onAcknowledged(long token, Acknowledgements outcome) {
    CompletableFuture<Acknowledgements> ofPeers = waiting.get(token);
    if (ofPeers != null) {
      boolean knowsMembers = catalog.snapshot().sourceFreshness().isCurrent();
      ofPeers.complete(knowsMembers ? outcome : outcome.and(OUT_OF_REACH));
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
