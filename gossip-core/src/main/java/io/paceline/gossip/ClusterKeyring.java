package io.paceline.gossip;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.cluster.KeyringReport;
import io.paceline.gossip.node.GossipSecurity;
import io.paceline.gossip.node.NodeQueries;
import io.paceline.gossip.serf.KeyOperation;
import java.util.concurrent.CompletableFuture;

/**
 * Lists and changes the gossip keys of the whole cluster. Any member with a key may do so. To
 * rotate keys, install the new key, use it, then remove the old key. After each step, continue only
 * if the report {@link KeyringReport#isComplete is complete}.
 *
 * <p>Each operation queries every member and waits for all responses, up to the query timeout of a
 * few seconds. An operation throws {@link IllegalArgumentException} if the key does not have 16, 24
 * or 32 bytes. Its future fails with {@link IllegalStateException} if this node has no keys. The
 * report contains the errors of individual members. Thread-safe.
 */
public final class ClusterKeyring {
  private final NodeQueries queries;
  private final boolean encrypted;

  ClusterKeyring(NodeQueries queries, boolean encrypted) {
    this.queries = queries;
    this.encrypted = encrypted;
  }

  /** Lists the keys of each member. */
  public CompletableFuture<KeyringReport> list() {
    return operate(KeyOperation.LIST, Bytes.EMPTY);
  }

  /** Adds a key for decryption. */
  public CompletableFuture<KeyringReport> install(byte[] key) {
    return change(KeyOperation.INSTALL, key);
  }

  /** Makes an installed key the primary key, which encrypts outgoing messages. */
  public CompletableFuture<KeyringReport> use(byte[] key) {
    return change(KeyOperation.USE, key);
  }

  /** Removes a key. Members reject the removal of their primary key. */
  public CompletableFuture<KeyringReport> remove(byte[] key) {
    return change(KeyOperation.REMOVE, key);
  }

  private CompletableFuture<KeyringReport> change(KeyOperation operation, byte[] key) {
    Bytes copy = Bytes.copyOf(key);
    GossipSecurity.requireKey(copy);
    return operate(operation, copy);
  }

  private CompletableFuture<KeyringReport> operate(KeyOperation operation, Bytes key) {
    return encrypted
        ? queries.operateKeys(operation, key)
        : CompletableFuture.failedFuture(
            new IllegalStateException(
                "this node does not encrypt gossip, so it has no keys to list or change"));
  }
}
