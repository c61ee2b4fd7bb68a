package io.paceline.catalog.balancer;

import io.paceline.catalog.ServiceEntry;
import java.time.Duration;

/**
 * Receives events from a {@link ServiceChooser}: ejections, retries, and retries rejected by the
 * retry budget. Register a listener with {@link ServiceChooser.Builder#listener}. Choosers may
 * share a listener; use the instance argument to tell services apart.
 *
 * <p>Implementations must be thread-safe and must not block, because they run on the thread that
 * reports the call, which may be an event loop. Exceptions are logged and do not affect the call.
 */
public interface ChooserListener {
  /**
   * Called when the chooser has ejected an instance.
   *
   * @param cause the outcome of the call that led to the ejection
   * @param duration how long the ejection lasts, unless the instance is replaced or recovers
   */
  default void onEjection(ServiceEntry instance, CallOutcome cause, Duration duration) {}

  /**
   * Called when a call that could not connect is retried on another instance.
   *
   * @param failed the instance that could not be reached
   * @param next the instance to try next
   */
  default void onRetry(ServiceEntry failed, ServiceEntry next) {}

  /**
   * Called when a failed call is not retried because the service's retry budget is exhausted.
   *
   * @param failed the instance that could not be reached
   */
  default void onRetryBudgetExhausted(ServiceEntry failed) {}
}
