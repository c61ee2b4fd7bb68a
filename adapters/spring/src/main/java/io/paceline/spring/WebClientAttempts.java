package io.paceline.spring;

import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import java.net.URI;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerRetryPolicy;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/**
 * Adds outcome reporting and retries to both of Spring's load-balancing {@code WebClient} filters.
 * These filters expose the chosen instance only to transformers, so we install a single transformer
 * that attaches the instance to the request. The application's transformers then run for each
 * attempt. Thread-safe.
 *
 * <p>Only idempotent requests are retried. There is no reliable way to tell that a request wasn't
 * sent, because a later filter can rebuild the request and discard any hooks attached to it.
 */
final class WebClientAttempts {
  private static final String INSTANCE = WebClientAttempts.class.getName() + ".instance";
  private static final List<LoadBalancerClientRequestTransformer> ATTACH_INSTANCE =
      List.of((request, it) -> ClientRequest.from(request).attribute(INSTANCE, it).build());

  private final List<LoadBalancerClientRequestTransformer> transformers;

  WebClientAttempts(List<LoadBalancerClientRequestTransformer> transformers) {
    this.transformers = transformers;
  }

  ReactorLoadBalancerExchangeFilterFunction plainFilter(
      ReactiveLoadBalancer.Factory<ServiceInstance> balancers) {
    return new ReactorLoadBalancerExchangeFilterFunction(balancers, ATTACH_INSTANCE) {
      @Override
      public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return balance(super::filter, request, next);
      }
    };
  }

  RetryableLoadBalancerExchangeFilterFunction retryingFilter(
      LoadBalancerRetryPolicy.Factory policies,
      ReactiveLoadBalancer.Factory<ServiceInstance> balancers) {
    return new RetryableLoadBalancerExchangeFilterFunction(policies, balancers, ATTACH_INSTANCE) {
      @Override
      public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return balance(super::filter, request, next);
      }
    };
  }

  private Mono<ClientResponse> balance(
      ExchangeFilterFunction springs, ClientRequest request, ExchangeFunction next) {
    return springs
        .filter(request, routed -> exchange(request.url(), routed, next))
        .onErrorMap(
            e ->
                UnsentCall.reason(e)
                    .<Throwable>map(
                        reason ->
                            new WebClientRequestException(
                                reason, request.method(), request.url(), request.headers()))
                    .orElse(e));
  }

  private Mono<ClientResponse> exchange(URI called, ClientRequest routed, ExchangeFunction next) {
    ServiceInstance instance = (ServiceInstance) routed.attribute(INSTANCE).orElseThrow();
    if (!(instance instanceof ChosenInstance chosen)) {
      return next.exchange(transform(routed, instance));
    }
    return new ReactiveAttempts<ClientResponse>(chosen) {
      @Override
      Mono<ClientResponse> send(ServiceInstance target, Attempt attempt) {
        // Only retries need a new URL, because Spring has already pointed the request at the first
        // instance.
        ClientRequest request =
            target instanceof ChosenInstance
                ? routed
                : ClientRequest.from(routed)
                    .url(LoadBalancerUriTools.reconstructURI(target, called))
                    .build();
        return next.exchange(transform(request, target))
            .doOnNext(response -> attempt.end(response.statusCode().value()));
      }

      // Returns whether the failed request was addressed to the target. Later filters may make
      // requests of their own, for example to fetch a token.
      @Override
      boolean isOfInstance(Throwable failure, ServiceInstance target) {
        return failure instanceof WebClientRequestException transport
            && (target.getHost() + ":" + target.getPort())
                .equals(transport.getUri().getAuthority());
      }

      @Override
      Delivery delivery() {
        return Delivery.ofMethod(routed.method().name());
      }
    }.run();
  }

  private ClientRequest transform(ClientRequest request, ServiceInstance instance) {
    ClientRequest result = request;
    for (LoadBalancerClientRequestTransformer transformer : transformers) {
      result = transformer.transformRequest(result, instance);
    }
    return result;
  }
}
