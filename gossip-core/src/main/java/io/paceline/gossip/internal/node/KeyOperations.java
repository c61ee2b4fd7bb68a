package io.paceline.gossip.internal.node;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.internal.engine.Command;
import io.paceline.gossip.internal.serf.KeyOperation;
import io.paceline.gossip.internal.transport.NettyDriver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Lists and changes the keyrings of all members. Thread-safe. */
final class KeyOperations {
  private final NettyDriver driver;
  private final KeyOperationTracker tracker;
  private final boolean hasKeys;
  private final AtomicLong tokens = new AtomicLong();

  KeyOperations(NettyDriver driver, KeyOperationTracker tracker, boolean hasKeys) {
    this.driver = driver;
    this.tracker = tracker;
    this.hasKeys = hasKeys;
  }

  boolean hasKeys() {
    return hasKeys;
  }

  CompletableFuture<KeyringReport> list() {
    return start(KeyOperation.LIST, Bytes.EMPTY);
  }

  CompletableFuture<KeyringReport> change(KeyOperation operation, byte[] key) {
    Bytes copy = Bytes.copyOf(key);
    GossipSecurity.requireKey(copy);
    return start(operation, copy);
  }

  private CompletableFuture<KeyringReport> start(KeyOperation operation, Bytes key) {
    if (!hasKeys) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(
              "this node does not encrypt gossip, so it has no keys to list or change"));
    }
    long token = tokens.incrementAndGet();
    return driver
        .command(new Command.OperateKeys(token, operation, key), () -> tracker.add(token))
        .thenCompose(report -> report);
  }
}
