package io.paceline.catalog.balancer;

import io.paceline.catalog.ServiceEntry;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * One attempt to send a request to an instance. A client adapter gets the first attempt of a call
 * from {@link ServiceChoosers}, sends the request to its {@link #entry}, and reports the outcome.
 *
 * <p>Every attempt must be ended or closed, because it counts as load on its instance until then.
 * End it as soon as the response starts to arrive, so that a long stream isn't mistaken for a hung
 * instance. An attempt only records outcomes; it never times out or aborts a request.
 *
 * <p>Thread-safe; no method blocks. Do not implement this interface, because it may get new
 * methods.
 */
public interface Attempt extends AutoCloseable {
  /**
   * What the client knows about a failed request. A connect failure alone does not prove that
   * nothing was sent, because the failure may follow a redirect, an authentication challenge or the
   * client's own retry.
   */
  enum Delivery {
    /** The client has written nothing. A connect failure is retried. */
    UNSENT,
    /**
     * The request may have been sent, but is idempotent. A connect failure is retried up to three
     * times.
     */
    IDEMPOTENT,
    /** The request may have been executed, and is never retried. */
    MAYBE_SENT;

    /** The idempotent HTTP methods (RFC 9110, section 9.2.2). */
    private static final Set<String> IDEMPOTENT_METHODS =
        Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

    /** Returns the delivery state to assume for an HTTP request that may already have been sent. */
    public static Delivery ofMethod(String method) {
      return IDEMPOTENT_METHODS.contains(method) ? IDEMPOTENT : MAYBE_SENT;
    }
  }

  /** Returns the instance to call. */
  ServiceEntry entry();

  /**
   * Resolves the instance's address on one of Paceline's threads, for an asynchronous client that
   * cannot be given a host name. The future fails with an {@link java.net.UnknownHostException} if
   * the name does not resolve.
   */
  CompletableFuture<InetAddress> resolve();

  /** Reports the outcome. Only the first report counts. */
  void end(CallOutcome outcome);

  /**
   * Reports a response with this HTTP status code. The chooser's {@linkplain
   * ServiceChooser.Builder#httpOutcomes setting} decides whether it is an error.
   */
  void end(int httpStatus);

  /**
   * Reports a request that got no response, and begins the next attempt if it is safe to retry.
   * {@link CallOutcome#ofFailure} classifies the failure. If it does not recognize your client's
   * connect failures, report {@link CallOutcome#CONNECT_FAILURE} before you call this method.
   *
   * @return an attempt at an instance that the call has not tried yet. It is empty if the outcome
   *     is not a connect failure, {@code delivery} forbids a retry, no instance remains, or the
   *     retry budget is exhausted. The call should then fail with {@code failure}
   */
  Optional<Attempt> retry(Throwable failure, Delivery delivery);

  /**
   * Ends the attempt as {@linkplain CallOutcome#CANCELLED cancelled}, unless it has already ended.
   */
  @Override
  void close();
}
