package io.paceline.testing.differential;

/** The protocol-independent application logic of one instance. */
@FunctionalInterface
public interface Backend {
  /** A special reply that makes the server respond with status 503. */
  String REJECT = "rejected";

  /** A special reply that makes the server close the connection without responding. */
  String DROP = "dropped";

  /**
   * Handles a request synchronously. Returns the response body, {@link #REJECT} or {@link #DROP}.
   */
  String handle(Order order, boolean filtered) throws InterruptedException;
}
