package io.paceline.gossip;

import io.paceline.catalog.Bytes;
import io.paceline.gossip.serf.ReceivedQuery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A query received from a member, possibly the local one. It accepts one response before its
 * deadline. Safe for use by many threads.
 */
public final class Query {
  private final ReceivedQuery received;
  private final Responder responder;

  /** Passes a response to the engine. */
  @FunctionalInterface
  interface Responder {
    CompletableFuture<Void> respond(long number, Bytes payload);
  }

  Query(ReceivedQuery received, Responder responder) {
    this.received = received;
    this.responder = responder;
  }

  /** The query's name. */
  public String name() {
    return received.name();
  }

  /** The query's payload; may be empty. */
  public Bytes payload() {
    return received.payload();
  }

  /** The name of the member that sent the query. */
  public String source() {
    return received.source();
  }

  /** The time until the deadline; zero once it has passed. */
  public Duration timeLeft() {
    long nanos = received.deadlineNanos() - System.nanoTime();
    return Duration.ofNanos(Math.max(0, nanos));
  }

  /**
   * Sends a response directly to the query's source; the payload is copied. The future completes
   * when the response is sent; UDP does not guarantee delivery. It fails with {@link
   * IllegalStateException} if the query already has a response, its deadline has passed, or the
   * node is closed.
   *
   * @throws IllegalArgumentException if the response exceeds 1,024 bytes with its envelope of about
   *     50 bytes and this node's name; a shorter one may still be sent
   */
  public CompletableFuture<Void> respond(byte[] payload) {
    return responder.respond(received.number(), Bytes.copyOf(payload));
  }

  @Override
  public String toString() {
    return "Query[" + name() + " from " + source() + ", " + payload().size() + " bytes]";
  }
}
