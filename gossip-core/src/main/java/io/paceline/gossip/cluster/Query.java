package io.paceline.gossip.cluster;

import io.paceline.catalog.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A query received from a member, possibly the local one. It accepts one response before its
 * deadline. Safe for use by many threads.
 */
public interface Query {

  /** The query's name. */
  String name();

  /** The query's payload; may be empty. */
  Bytes payload();

  /** The name of the member that sent the query. */
  String source();

  /** The time until the deadline; zero once it has passed. */
  Duration timeLeft();

  /**
   * Sends a response directly to the query's source; the payload is copied. The future completes
   * when the response is sent; UDP does not guarantee delivery. It fails with {@link
   * IllegalStateException} if the query already has a response, its deadline has passed, or the
   * node is closed.
   *
   * @throws IllegalArgumentException if the response exceeds 1,024 bytes with its envelope of about
   *     50 bytes and this node's name; a shorter one may still be sent
   */
  CompletableFuture<Void> respond(byte[] payload);
}
