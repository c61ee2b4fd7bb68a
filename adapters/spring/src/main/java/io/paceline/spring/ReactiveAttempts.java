package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt;
import java.util.concurrent.CancellationException;
import java.util.function.BiPredicate;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** The counterpart of {@link HttpAttempts#run} for {@code WebClient} and the gateway. */
final class ReactiveAttempts {
  /** A call that can be sent to any instance of its service. */
  interface Exchange<T> {
    /** Sends the request. It marks the attempt as sent, and ends it if there is a response. */
    Mono<T> send(ServiceInstance instance, CallAttempt attempt);
  }

  private ReactiveAttempts() {}

  /**
   * Sends the call, and again to other instances while it was never sent and the budget lasts.
   *
   * @param isOfInstance whether a failure is the instance's, and so counts against it
   */
  static <T> Mono<T> run(
      ChosenInstance chosen,
      Exchange<T> exchange,
      BiPredicate<Throwable, ServiceInstance> isOfInstance) {
    return Mono.defer(() -> attempt(chosen, chosen.begin(), exchange, isOfInstance));
  }

  private static <T> Mono<T> attempt(
      ChosenInstance chosen,
      CallAttempt attempt,
      Exchange<T> exchange,
      BiPredicate<Throwable, ServiceInstance> isOfInstance) {
    ServiceInstance target = chosen.target(attempt);
    Sinks.One<T> givenUp = Sinks.one();
    attempt.watch(givenUp::tryEmitError);
    return Mono.firstWithSignal(Mono.defer(() -> exchange.send(target, attempt)), givenUp.asMono())
        .onErrorResume(
            failure ->
                (isOfInstance.test(failure, target) ? fail(attempt, failure) : Mono.empty())
                    .then(
                        Mono.defer(
                            () ->
                                attempt
                                    .retry()
                                    .map(next -> attempt(chosen, next, exchange, isOfInstance))
                                    .orElseGet(() -> Mono.error(failure)))))
        .doFinally(signal -> attempt.close());
  }

  /** For a transport that is about to write. The exception keeps it from doing so. */
  static void markSent(CallAttempt attempt) {
    if (!attempt.markSent()) {
      throw new CancellationException("the attempt was given up");
    }
  }

  /** This may probe the instance, which blocks. */
  private static Mono<?> fail(CallAttempt attempt, Throwable failure) {
    return Mono.fromRunnable(() -> attempt.fail(failure)).subscribeOn(Schedulers.boundedElastic());
  }
}
