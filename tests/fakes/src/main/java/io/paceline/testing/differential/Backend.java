package io.paceline.testing.differential;

/** The protocol-independent application logic of one instance. */
@FunctionalInterface
public interface Backend {
  /** The reply that stands for status 503. */
  String REJECT = "rejected";

  /** The reply that stands for a connection that closes without a response. */
  String DROP = "dropped";

  /** Blocks while the request runs, and returns its receipt, {@link #REJECT} or {@link #DROP}. */
  String handle(Order order, boolean filtered) throws InterruptedException;
}
