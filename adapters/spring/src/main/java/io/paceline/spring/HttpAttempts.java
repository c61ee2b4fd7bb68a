package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Set;
import org.springframework.cloud.client.ServiceInstance;

/** The rules for the attempts of an HTTP call, whichever of Spring's clients sends it. */
final class HttpAttempts {
  /**
   * For an {@code HttpURLConnection} without a connect timeout of the application. It allows for
   * one lost SYN, which is repeated after a second.
   */
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  /** These only read (RFC 9110, 9.2.1), and every transport repeats them by itself. */
  private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

  /** A blocking call that can be sent to any instance of its service. */
  interface Exchange<T> {
    /** Sends the request, and ends the attempt if there is a response. */
    T send(ServiceInstance instance, CallAttempt attempt) throws IOException;
  }

  private HttpAttempts() {}

  /** Sends the call, and again to other instances while it was never sent and the budget lasts. */
  static <T> T run(ChosenInstance chosen, Exchange<T> exchange) throws IOException {
    CallAttempt next = chosen.begin();
    while (true) {
      try (CallAttempt attempt = next) {
        try {
          return exchange.send(chosen.target(attempt), attempt);
        } catch (IOException e) {
          if (Thread.currentThread().isInterrupted()) {
            throw e;
          }
          attempt.fail(e);
          next = attempt.retry().orElseThrow(() -> e);
        } catch (RuntimeException e) { // it may be the client's reaction to being given up
          next = attempt.retry().orElseThrow(() -> e);
        }
      }
    }
  }

  /**
   * Prepares an attempt for a transport that does not tell when it writes a request, and that may
   * follow a redirect or reconnect by itself.
   *
   * @param isProvable whether a connect failure of a second connection cannot be mistaken for one
   *     of the first, for example because reading the body marks the attempt as sent
   */
  static void handOver(CallAttempt attempt, String method, boolean isProvable)
      throws ConnectException {
    if (isProvable || SAFE_METHODS.contains(method)) {
      attempt.handOver();
    } else {
      attempt.handOverWithoutRetry();
    }
  }
}
