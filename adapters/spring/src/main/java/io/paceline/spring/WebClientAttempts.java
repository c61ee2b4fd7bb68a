package io.paceline.spring;

import io.paceline.catalog.balancer.engine.CallAttempt;
import java.net.ConnectException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.reactivestreams.Publisher;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.http.client.reactive.ClientHttpRequestDecorator;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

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
    return super.filter(
            request,
            routed -> exchange(ClientRequest.from(routed).url(request.url()).build(), next))
        .onErrorMap(UnsentCallException.class, UnsentCallException::reason)
        // Paceline's own failures get the type of WebClient's.
        .onErrorMap(
            ConnectException.class,
            e ->
                new WebClientRequestException(
                    e, request.method(), request.url(), request.headers()));
  }

  private Mono<ClientResponse> exchange(ClientRequest request, ExchangeFunction next) {
    ServiceInstance instance = (ServiceInstance) request.attribute(INSTANCE).orElseThrow();
    if (!(instance instanceof ChosenInstance chosen)) {
      return next.exchange(to(instance, request));
    }
    return ReactiveAttempts.run(
        chosen,
        (target, attempt) -> {
          ClientRequest routed = to(target, request);
          return chosen
              .tlsName(routed.url())
              .map(name -> WebClientTls.named(next, name, attempt))
              .orElse(next)
              .exchange(reportingTo(attempt, routed))
              .doOnNext(response -> attempt.end(response.statusCode().value()));
        },
        WebClientAttempts::isOfInstance);
  }

  /** A later filter may fail with a call of its own, for example to fetch a token. */
  private static boolean isOfInstance(Throwable failure, ServiceInstance target) {
    return failure instanceof WebClientRequestException transport
        && (target.getHost() + ":" + target.getPort()).equals(transport.getUri().getAuthority());
  }

  /**
   * No connector writes before it has filled in its own request. Reactor Netty does that when it
   * has a connection, so until then the attempt is watched. The others do it before they connect,
   * so the attempt is handed over, and counts as sent once they read the body.
   */
  private static ClientRequest reportingTo(CallAttempt attempt, ClientRequest request) {
    AtomicBoolean isBodyWatched = new AtomicBoolean();
    Callable<CallAttempt> handOver =
        () -> {
          HttpAttempts.handOver(attempt, request.method().name(), isBodyWatched.get());
          return attempt;
        };
    BodyInserter<Void, ClientHttpRequest> body =
        (message, context) ->
            request
                .body()
                .insert(
                    attempt.isSent()
                        ? message
                        : new MarkingRequest(message, attempt, isBodyWatched),
                    context);
    return ClientRequest.from(request)
        .httpRequest(
            message -> {
              if (!isReactorNetty(message)) {
                message.beforeCommit(() -> blocking(handOver).then());
              } else {
                ReactiveAttempts.markSent(attempt);
              }
            })
        .body(body)
        .build();
  }

  private static boolean isReactorNetty(ClientHttpRequest message) {
    return message.getNativeRequest().getClass().getName().startsWith("reactor.netty.");
  }

  /** Probes block, which an event loop must not. */
  private static <T> Mono<T> blocking(Callable<T> task) {
    return Mono.fromCallable(task).subscribeOn(Schedulers.boundedElastic());
  }

  private ClientRequest to(ServiceInstance instance, ClientRequest request) {
    URI url = LoadBalancerUriTools.reconstructURI(instance, request.url());
    ClientRequest result = ClientRequest.from(request).url(url).build();
    for (LoadBalancerClientRequestTransformer transformer : transformers) {
      result = transformer.transformRequest(result, instance);
    }
    return result;
  }

  /** Marks the attempt as sent when the connector reads the body. */
  private static final class MarkingRequest extends ClientHttpRequestDecorator {
    private final CallAttempt attempt;
    private final AtomicBoolean isBodyWatched;

    MarkingRequest(ClientHttpRequest request, CallAttempt attempt, AtomicBoolean isBodyWatched) {
      super(request);
      this.attempt = attempt;
      this.isBodyWatched = isBodyWatched;
    }

    @Override
    public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
      return super.writeWith(marking(body));
    }

    @Override
    public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
      return super.writeAndFlushWith(marking(body));
    }

    /** A connector does not read a body that it knows to be empty. */
    private <T> Publisher<T> marking(Publisher<T> body) {
      if (getHeaders().getContentLength() == 0) {
        return body;
      }
      isBodyWatched.set(true);
      return Flux.from(body).doOnSubscribe(subscription -> attempt.markSent());
    }
  }
}
