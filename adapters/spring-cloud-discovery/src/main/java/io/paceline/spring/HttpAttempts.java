package io.paceline.spring;

import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import java.io.IOException;
import org.springframework.cloud.client.ServiceInstance;

/** Reports the attempts of an HTTP call, whichever client library sends it. */
final class HttpAttempts {
  /** Exceptions can have a cycle of causes. */
  private static final int CAUSES_MAX = 8;

  /** A blocking call that can be sent to any instance of its service. */
  interface Exchange<T> {
    T send(ServiceInstance instance) throws IOException;

    CallOutcome outcome(T response) throws IOException;

    /** False if a connect failure does not prove that the request was never sent. */
    default boolean mayRetry() {
      return true;
    }
  }

  private HttpAttempts() {}

  /** Sends the call, and again to other instances while it was never sent and the budget lasts. */
  static <T> T run(ServiceInstance instance, Exchange<T> exchange) throws IOException {
    if (!(instance instanceof ChosenInstance chosen)) {
      return exchange.send(instance);
    }
    CallAttempt attempt = chosen.begin();
    while (true) {
      try {
        T response = exchange.send(chosen.target(attempt));
        attempt.end(exchange.outcome(response));
        return response;
      } catch (IOException e) {
        attempt.end(Thread.currentThread().isInterrupted() ? CallOutcome.CANCELLED : outcome(e));
        if (!exchange.mayRetry()) {
          throw e;
        }
        attempt = attempt.retry().orElseThrow(() -> e);
      } catch (RuntimeException | Error e) {
        attempt.close();
        throw e;
      }
    }
  }

  /** The outcome of a transport's failure. In doubt, the request may have been sent. */
  static CallOutcome outcome(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause instanceof IOException e
          && CallOutcome.ofFailure(e) == CallOutcome.CONNECT_FAILURE) {
        return CallOutcome.CONNECT_FAILURE;
      }
      cause = cause.getCause();
    }
    return CallOutcome.NO_RESPONSE;
  }
}
