package io.paceline.spring;

import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.core.NestedExceptionUtils;
import reactor.core.publisher.Mono;

/** The counterpart of {@link ChosenInstance#send} for {@code WebClient} and the gateway. */
abstract class ReactiveAttempts<T> {
  private final ChosenInstance chosen;

  ReactiveAttempts(ChosenInstance chosen) {
    this.chosen = chosen;
  }

  /** Sends the request and ends the attempt if a response arrives. */
  abstract Mono<T> send(ServiceInstance target, Attempt attempt);

  /** Returns whether the failure is attributable to this instance. */
  abstract boolean isOfInstance(Throwable failure, ServiceInstance target);

  /** Returns the failed request's delivery state, which determines whether a retry is safe. */
  abstract Delivery delivery();

  final Mono<T> run() {
    return Mono.defer(() -> attempt(chosen.begin()));
  }

  private Mono<T> attempt(Attempt attempt) {
    ServiceInstance target = chosen.target(attempt);
    return Mono.defer(() -> send(target, attempt))
        .onErrorResume(
            failure ->
                isOfTransport(failure) && isOfInstance(failure, target)
                    ? attempt
                        .retry(failure, delivery())
                        .map(this::attempt)
                        .orElseGet(() -> Mono.error(failure))
                    : Mono.error(failure))
        .doFinally(_ -> attempt.close());
  }

  /** Detects transport failures, as opposed to client errors such as a bad header or full pool. */
  static boolean isOfTransport(Throwable failure) {
    // Match timeouts by name, because Netty and the gateway are optional dependencies.
    return Stream.of(failure, failure.getCause(), NestedExceptionUtils.getRootCause(failure))
        .filter(Objects::nonNull)
        .filter(it -> !it.getClass().getName().endsWith(".PoolAcquireTimeoutException"))
        .anyMatch(
            it ->
                it instanceof IOException || it.getClass().getName().endsWith("TimeoutException"));
  }
}
