package io.paceline.catalog;

/** A running watch, listener or handler. Safe for use by many threads. */
public interface Subscription extends AutoCloseable {
  /** Stops the delivery of events. Idempotent; does not wait for a call that is in progress. */
  @Override
  void close();

  /** A subscription that closes this one and then the other. */
  default Subscription and(Subscription other) {
    return () -> {
      close();
      other.close();
    };
  }
}
