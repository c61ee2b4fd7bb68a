package io.paceline.spring;

import io.paceline.catalog.balancer.NoInstanceException;
import org.springframework.web.client.ResourceAccessException;
import reactor.core.publisher.Mono;

/**
 * Carries a {@link NoInstanceException} through Spring Cloud LoadBalancer. It extends {@code
 * RestClient}'s I/O exception, and the other clients translate it to their own types.
 */
final class UnsentCallException extends ResourceAccessException {
  private static final long serialVersionUID = 1L;

  private final NoInstanceException reason;

  private UnsentCallException(NoInstanceException reason) {
    super(String.valueOf(reason.getMessage()), reason);
    this.reason = reason;
  }

  /**
   * Returns a {@code Mono} that fails with this exception. Defined here so that the calling class
   * can be loaded without spring-web.
   */
  static <T> Mono<T> signal(NoInstanceException reason) {
    return Mono.error(new UnsentCallException(reason));
  }

  NoInstanceException reason() {
    return reason;
  }
}
