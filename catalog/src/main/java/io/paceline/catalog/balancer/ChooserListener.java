package io.paceline.catalog.balancer;

import io.paceline.catalog.ServiceEntry;
import java.time.Duration;

/**
 * Receives the events of a {@link ServiceChooser}: ejections, retries, and retries that the budget
 * did not allow. Add one with {@link ServiceChooser.Builder#listener}. One listener may serve many
 * choosers; the instance identifies the service.
 *
 * <p>The methods run on the thread that reports the call, which may be an event loop. So they must
 * be thread-safe, and must not block. An exception is logged, and does not affect the call.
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
   * @param failed the instance that the call could not reach
   * @param next the instance of the next attempt
   */
  default void onRetry(ServiceEntry failed, ServiceEntry next) {}

  /**
   * Called when a call fails without a retry, because the service's retry budget is used up.
   *
   * @param failed the instance that the call could not reach
   */
  default void onRetryBudgetExhausted(ServiceEntry failed) {}
}
