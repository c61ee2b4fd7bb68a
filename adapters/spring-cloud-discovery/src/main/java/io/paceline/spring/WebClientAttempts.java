package io.paceline.spring;

import io.paceline.catalog.selection.CallAttempt;
import io.paceline.catalog.selection.CallOutcome;
import java.net.URI;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/**
 * Reports and retries the calls of {@code WebClient}. Spring's filter shows the chosen instance
 * only to transformers, so its one transformer attaches it to the request. The application's
 * transformers then run for each attempt. Thread-safe.
 */
final class WebClientAttempts extends ReactorLoadBalancerExchangeFilterFunction {
  private static final String INSTANCE = WebClientAttempts.class.getName() + ".instance";

  private final List<LoadBalancerClientRequestTransformer> transformers;

  WebClientAttempts(
      ReactiveLoadBalancer.Factory<ServiceInstance> balancers,
      List<LoadBalancerClientRequestTransformer> transformers) {
    super(
        balancers,
        List.of((request, it) -> ClientRequest.from(request).attribute(INSTANCE, it).build()));
    this.transformers = transformers;
  }

  @Override
  public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
    return super.filter(request, routed -> exchange(routed, next));
  }

  private Mono<ClientResponse> exchange(ClientRequest request, ExchangeFunction next) {
    ServiceInstance instance = (ServiceInstance) request.attribute(INSTANCE).orElseThrow();
    return instance instanceof ChosenInstance chosen
        ? Mono.defer(() -> attempt(request, next, chosen, chosen.begin()))
        : next.exchange(to(instance, request));
  }

  private Mono<ClientResponse> attempt(
      ClientRequest request, ExchangeFunction next, ChosenInstance chosen, CallAttempt attempt) {
    ServiceInstance target = chosen.target(attempt);
    return Mono.defer(() -> next.exchange(to(target, request)))
        .doOnNext(response -> attempt.end(CallOutcome.ofHttpStatus(response.statusCode().value())))
        .onErrorResume(
            failure -> {
              attempt.end(outcome(failure, target));
              return attempt
                  .retry()
                  .map(retry -> attempt(request, next, chosen, retry))
                  .orElseGet(() -> Mono.error(failure));
            })
        .doFinally(signal -> attempt.close());
  }

  private ClientRequest to(ServiceInstance instance, ClientRequest request) {
    URI url = LoadBalancerUriTools.reconstructURI(instance, request.url());
    ClientRequest result = ClientRequest.from(request).url(url).build();
    for (LoadBalancerClientRequestTransformer transformer : transformers) {
      result = transformer.transformRequest(result, instance);
    }
    return result;
  }

  /** A later filter may fail with a call of its own, for example to fetch a token. */
  private static CallOutcome outcome(Throwable failure, ServiceInstance target) {
    return failure instanceof WebClientRequestException transport
            && target.getUri().getAuthority().equals(transport.getUri().getAuthority())
        ? HttpAttempts.outcome(transport)
        : CallOutcome.CANCELLED;
  }
}
