package io.paceline.spring;

import io.paceline.catalog.balancer.NoInstanceException;
import org.springframework.web.client.ResourceAccessException;
import reactor.core.publisher.Mono;

/**
 * Carries a {@link NoInstanceException} through Spring Cloud LoadBalancer. It has the type of
 * {@code RestClient}'s I/O errors, and the other clients translate it to theirs.
 */
final class UnsentCallException extends ResourceAccessException {
  private static final long serialVersionUID = 1L;

  private final NoInstanceException reason;

  private UnsentCallException(NoInstanceException reason) {
    super(String.valueOf(reason.getMessage()), reason);
    this.reason = reason;
  }

  /**
   * Unlike a constructor, this lets the calling class load in an application without spring-web.
   */
  static <T> Mono<T> signal(NoInstanceException reason) {
    return Mono.error(new UnsentCallException(reason));
  }

  NoInstanceException reason() {
    return reason;
  }
}
