package io.paceline.catalog;

/** A handle to an active watch, listener or handler. Thread-safe. */
public interface Subscription extends AutoCloseable {
  /** Stops the delivery of events. Idempotent; does not wait for a call that is in progress. */
  @Override
  void close();

  /** Returns a subscription that closes this one and then the other. */
  default Subscription and(Subscription other) {
    return () -> {
      close();
      other.close();
    };
  }
}
