package io.paceline.spring;

import io.paceline.catalog.balancer.NoInstanceException;
import java.util.Optional;
import org.springframework.web.client.ResourceAccessException;
import reactor.core.publisher.Mono;

/**
 * Carries a {@link NoInstanceException} through Spring Cloud LoadBalancer, as the cause of {@code
 * RestClient}'s I/O exception. The other clients translate that to their own types. This is a class
 * of its own so that its callers can be loaded without spring-web.
 */
final class UnsentCall {
  private UnsentCall() {}

  /** Returns a {@code Mono} that fails for the given reason. */
  static <T> Mono<T> signal(NoInstanceException reason) {
    return Mono.error(new ResourceAccessException(String.valueOf(reason.getMessage()), reason));
  }

  /** Returns why the call was not sent, or empty if it has failed in another way. */
  static Optional<NoInstanceException> reason(Throwable failure) {
    return failure instanceof ResourceAccessException
            && failure.getCause() instanceof NoInstanceException reason
        ? Optional.of(reason)
        : Optional.empty();
  }
}
