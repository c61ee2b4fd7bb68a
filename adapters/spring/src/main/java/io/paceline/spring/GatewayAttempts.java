package io.paceline.spring;

import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_LOADBALANCER_RESPONSE_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR;
import static org.springframework.cloud.gateway.support.ServerWebExchangeUtils.GATEWAY_SCHEME_PREFIX_ATTR;

import io.paceline.catalog.balancer.Attempt;
import io.paceline.catalog.balancer.Attempt.Delivery;
import io.paceline.catalog.balancer.NoInstanceException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.gateway.config.GatewayLoadBalancerProperties;
import org.springframework.cloud.gateway.config.HttpClientProperties;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.NettyRoutingFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.filter.headers.HttpHeadersFilter;
import org.springframework.cloud.gateway.route.Route;
import org.springframework.cloud.gateway.support.DelegatingServiceInstance;
import org.springframework.cloud.gateway.support.NotFoundException;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/**
 * Replaces Spring Cloud Gateway's routing filter in order to report outcomes and retry failed
 * requests. The body needs no buffering, because an attempt that fails before sending doesn't
 * consume it. Other filters run once per request. Thread-safe.
 */
final class GatewayAttempts extends NettyRoutingFilter {
  GatewayAttempts(
      HttpClient client,
      ObjectProvider<List<HttpHeadersFilter>> headersFilters,
      HttpClientProperties properties) {
    super(client, headersFilters, properties);
  }

  @Override
  public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
    Response<ServiceInstance> choice = exchange.getAttribute(GATEWAY_LOADBALANCER_RESPONSE_ATTR);
    URI url = exchange.getRequiredAttribute(GATEWAY_REQUEST_URL_ATTR);
    if (choice == null
        || !(choice.getServer() instanceof ChosenInstance chosen)
        || ServerWebExchangeUtils.isAlreadyRouted(exchange)
        || !chosen.isTargetOf(url)) {
      return super.filter(exchange, chain);
    }
    Upload upload = new Upload(exchange.getRequest());
    ServerWebExchange watched = exchange.mutate().request(upload).build();
    AtomicBoolean isSent = new AtomicBoolean();
    return new ReactiveAttempts<Void>(chosen) {
      @Override
      Mono<Void> send(ServiceInstance target, Attempt attempt) {
        URI routed = urlOf(target, chosen, url, exchange);
        exchange.getAttributes().put(GATEWAY_REQUEST_URL_ATTR, routed);
        ServerWebExchangeUtils.removeAlreadyRouted(exchange);
        return GatewayAttempts.super.filter(
            new AttemptExchange(watched, attempt, isSent, chosen.tlsName(routed)),
            _ -> Mono.empty());
      }

      @Override
      boolean isOfInstance(Throwable failure, ServiceInstance target) {
        return !upload.isUnfinished;
      }

      @Override
      Delivery delivery() {
        return isSent.get() ? Delivery.MAYBE_SENT : Delivery.UNSENT;
      }
    }.run().then(chain.filter(exchange));
  }

  @Override
  protected HttpClient getHttpClient(Route route, ServerWebExchange exchange) {
    HttpClient client = super.getHttpClient(route, exchange);
    return exchange instanceof AttemptExchange attempt ? attempt.configure(client) : client;
  }

  /**
   * Returns the URL for the target instance. As in Spring's filter, the instance determines the
   * scheme unless the route names one.
   */
  private static URI urlOf(
      ServiceInstance target, ServiceInstance first, URI url, ServerWebExchange exchange) {
    boolean keepsScheme =
        target.isSecure() == first.isSecure()
            || exchange.getAttributes().containsKey(GATEWAY_SCHEME_PREFIX_ATTR);
    String scheme = keepsScheme ? url.getScheme() : target.getUri().getScheme();
    return LoadBalancerUriTools.reconstructURI(new DelegatingServiceInstance(target, scheme), url);
  }

  /** Carries an attempt through Spring's filter to {@link #getHttpClient}. */
  private static final class AttemptExchange extends ServerWebExchangeDecorator {
    private final Attempt attempt;
    private final AtomicBoolean isSent;
    private final Optional<TlsName> tlsName;

    AttemptExchange(
        ServerWebExchange exchange,
        Attempt attempt,
        AtomicBoolean isSent,
        Optional<TlsName> tlsName) {
      super(exchange);
      this.attempt = attempt;
      this.isSent = isSent;
      this.tlsName = tlsName;
    }

    HttpClient configure(HttpClient client) {
      return tlsName
          .map(name -> ReactorNettyTls.named(client, name))
          .orElse(client)
          .doOnRequest((_, _) -> isSent.set(true))
          .doOnResponse((response, _) -> attempt.end(response.status().code()));
    }
  }

  /**
   * Tracks whether the downstream client is still uploading its body. Failures during an upload do
   * not count against the instance, because otherwise any client could eject instances by stalling
   * or aborting uploads.
   */
  private static final class Upload extends ServerHttpRequestDecorator {
    private volatile boolean isUnfinished;

    Upload(ServerHttpRequest request) {
      super(request);
    }

    @Override
    public Flux<DataBuffer> getBody() {
      return super.getBody()
          .doOnSubscribe(_ -> isUnfinished = true)
          .doOnComplete(() -> isUnfinished = false);
    }
  }

  /** Responds with 503 (or 404, if so configured) when no instance is available. */
  record NoInstanceFilter(GatewayLoadBalancerProperties properties)
      implements GlobalFilter, Ordered {
    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
      return chain
          .filter(exchange)
          .onErrorMap(e -> UnsentCall.reason(e).map(this::notFound).orElse(e))
          .onErrorMap(NoInstanceException.class, this::notFound);
    }

    private Throwable notFound(NoInstanceException reason) {
      return NotFoundException.create(properties.isUse404(), reason.getMessage(), reason);
    }

    @Override
    public int getOrder() {
      return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER - 1;
    }
  }
}
