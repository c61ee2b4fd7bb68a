package io.paceline.gossip.cluster;

import io.paceline.catalog.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A query received from a member, possibly the local one. It can be answered once, before its
 * deadline. Thread-safe.
 */
public interface Query {

  /** Returns the query's name. */
  String name();

  /** Returns the query's payload, which may be empty. */
  Bytes payload();

  /** Returns the name of the member that sent the query. */
  String source();

  /** Returns the time until the deadline, or zero once it has passed. */
  Duration timeLeft();

  /**
   * Sends a response directly to the query's source. The future completes when the response is
   * sent; UDP does not guarantee delivery. It fails with {@link IllegalStateException} if the query
   * already has a response, its deadline has passed, or the node is closed.
   *
   * @throws IllegalArgumentException if the response exceeds 1,024 bytes including its envelope,
   *     which takes about 50 bytes plus this node's name. The caller may then send a shorter
   *     response
   */
  CompletableFuture<Void> respond(Bytes payload);
}
