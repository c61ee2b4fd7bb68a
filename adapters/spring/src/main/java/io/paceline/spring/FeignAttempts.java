package io.paceline.spring;

import feign.Client;
import feign.Request;
import feign.Response;
import io.paceline.catalog.balancer.Attempt.Delivery;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancedRetryFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.LoadBalancerFeignRequestTransformer;
import org.springframework.cloud.openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient;
import org.springframework.web.client.ResourceAccessException;

/**
 * Reports the outcomes of Feign calls and retries failed ones. This class sits between Spring's
 * load-balancing client and the transport. It also acts as a transformer, because Spring exposes
 * the chosen instance only to transformers before calling the transport on the same thread. The
 * application's own transformers run here, once per attempt. Thread-safe.
 */
final class FeignAttempts implements Client, LoadBalancerFeignRequestTransformer {
  /** The current thread's call. It is thread-local because Feign requests have no attributes. */
  private static final ThreadLocal<Call> CALL = new ThreadLocal<>();

  /** The application's original request, and the instance once Spring has chosen one. */
  private record Call(Request request, @Nullable ServiceInstance chosen) {}

  /** Feign's default transport, matched by name because a 13.x release renamed the class. */
  private static final Set<String> DEFAULT_TRANSPORTS =
      Set.of("feign.Client$Default", "feign.DefaultClient");

  private final Client transport;
  private final List<LoadBalancerFeignRequestTransformer> transformers;

  private FeignAttempts(Client transport, BeanFactory beans) {
    this.transport = transport;
    this.transformers =
        beans.getBeanProvider(LoadBalancerFeignRequestTransformer.class).orderedStream().toList();
  }

  /**
   * Returns a copy of Spring's load-balancing client that uses this class. Other clients are
   * returned unchanged.
   */
  static Client insertInto(Client client, BeanFactory beans) {
    if (client instanceof FeignBlockingLoadBalancerClient plain) {
      FeignAttempts attempts = new FeignAttempts(plain.getDelegate(), beans);
      return new FeignBlockingLoadBalancerClient(
          attempts,
          beans.getBean(LoadBalancerClient.class),
          beans.getBean(LoadBalancerClientFactory.class),
          List.of(attempts)) {
        @Override
        public Response execute(Request request, Request.Options options) throws IOException {
          return balance(super::execute, request, options);
        }
      };
    }
    // Spring uses this client by default if Spring Retry is on the class path.
    if (client instanceof RetryableFeignBlockingLoadBalancerClient retrying) {
      FeignAttempts attempts = new FeignAttempts(retrying.getDelegate(), beans);
      return new RetryableFeignBlockingLoadBalancerClient(
          attempts,
          beans.getBean(LoadBalancerClient.class),
          beans.getBean(LoadBalancedRetryFactory.class),
          beans.getBean(LoadBalancerClientFactory.class),
          List.of(attempts)) {
        @Override
        public Response execute(Request request, Request.Options options) throws IOException {
          return balance(super::execute, request, options);
        }
      };
    }
    return client;
  }

  private static Response balance(Client balancing, Request request, Request.Options options)
      throws IOException {
    // Save any enclosing call, because a transformer may make a nested call.
    Call outer = CALL.get();
    CALL.set(new Call(request, null));
    try {
      return balancing.execute(request, options);
    } catch (ResourceAccessException e) {
      // Throw the cause, which Feign wraps like any other IOException.
      throw UnsentCall.reason(e).orElseThrow(() -> e);
    } finally {
      CALL.set(outer);
    }
  }

  @Override
  public Request transformRequest(Request request, ServiceInstance instance) {
    CALL.set(new Call(CALL.get().request(), instance));
    return request;
  }

  @Override
  public Response execute(Request request, Request.Options options) throws IOException {
    Call call = CALL.get();
    if (call == null || call.chosen() == null) {
      // The client has a fixed URL, so the call isn't load balanced.
      return transport.execute(request, options);
    }
    ServiceInstance chosen = call.chosen();
    CALL.set(new Call(call.request(), null));
    if (!(chosen instanceof ChosenInstance ours)) {
      return transport.execute(transform(request, chosen), options);
    }
    return ours.send(
        isStreamed(request) ? Delivery.UNSENT : Delivery.ofMethod(request.httpMethod().name()),
        (instance, attempt) -> {
          // Only retries need a new URL, because Spring has already pointed the request at the
          // first instance.
          Request routed =
              instance instanceof ChosenInstance ? request : to(instance, call.request());
          Response response = transport.execute(transform(routed, instance), options);
          attempt.end(response.status());
          return response;
        });
  }

  /**
   * Returns whether the request body is streamed. Feign's default transport streams a body through
   * {@code HttpURLConnection}, which then neither follows a redirect nor retries the request, so a
   * connect failure proves that nothing was sent. If there is no body, the connection does follow
   * redirects and retry (JDK-6382788).
   */
  private boolean isStreamed(Request request) {
    return request.length() > 0 && DEFAULT_TRANSPORTS.contains(transport.getClass().getName());
  }

  private static Request to(ServiceInstance instance, Request request) {
    return Request.create(
        request.httpMethod(),
        LoadBalancerUriTools.reconstructURI(instance, URI.create(request.url())).toString(),
        request.headers(),
        request.body(),
        request.charset(),
        request.requestTemplate());
  }

  private Request transform(Request request, ServiceInstance instance) {
    Request result = request;
    for (LoadBalancerFeignRequestTransformer transformer : transformers) {
      result = transformer.transformRequest(result, instance);
    }
    return result;
  }
}
