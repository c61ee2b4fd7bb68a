package io.paceline.spring;

import feign.Client;
import feign.Request;
import feign.Response;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancedRetryFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerUriTools;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.LoadBalancerFeignRequestTransformer;
import org.springframework.cloud.openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient;

/**
 * Reports and retries the calls of Feign, between Spring's load-balancing client and the transport.
 * That client shows the chosen instance only to transformers, and then calls the transport on the
 * same thread. The application's transformers run here, for each attempt. Thread-safe.
 */
final class FeignAttempts implements Client, LoadBalancerFeignRequestTransformer {
  /** Feign's requests have no attributes. */
  private static final ThreadLocal<ServiceInstance> CHOSEN = new ThreadLocal<>();

  /** By name, because the class was renamed within Feign 13. */
  private static final Set<String> DEFAULT_TRANSPORTS =
      Set.of("feign.Client$Default", "feign.DefaultClient");

  private static final Request.Options DEFAULT_OPTIONS = new Request.Options();

  private final Client transport;
  private final List<LoadBalancerFeignRequestTransformer> transformers;

  private FeignAttempts(Client transport, BeanFactory beans) {
    this.transport = transport;
    this.transformers =
        beans.getBeanProvider(LoadBalancerFeignRequestTransformer.class).orderedStream().toList();
  }

  /** A copy of Spring's load-balancing client with this class inserted; any other is unchanged. */
  static Client insertInto(Client client, BeanFactory beans) {
    if (client instanceof FeignBlockingLoadBalancerClient plain) {
      FeignAttempts attempts = new FeignAttempts(plain.getDelegate(), beans);
      return new FeignBlockingLoadBalancerClient(
          attempts,
          beans.getBean(LoadBalancerClient.class),
          beans.getBean(LoadBalancerClientFactory.class),
          List.of(attempts));
    }
    // Spring's default if Spring Retry is on the class path.
    if (client instanceof RetryableFeignBlockingLoadBalancerClient retrying) {
      FeignAttempts attempts = new FeignAttempts(retrying.getDelegate(), beans);
      return new RetryableFeignBlockingLoadBalancerClient(
          attempts,
          beans.getBean(LoadBalancerClient.class),
          beans.getBean(LoadBalancedRetryFactory.class),
          beans.getBean(LoadBalancerClientFactory.class),
          List.of(attempts));
    }
    return client;
  }

  @Override
  public Request transformRequest(Request request, ServiceInstance instance) {
    CHOSEN.set(instance);
    return request;
  }

  @Override
  public Response execute(Request request, Request.Options options) throws IOException {
    ServiceInstance chosen = CHOSEN.get();
    CHOSEN.remove();
    if (chosen == null) {
      return transport.execute(request, options); // a client with a fixed URL
    }
    if (!(chosen instanceof ChosenInstance ours)) {
      return transport.execute(to(chosen, request), options);
    }
    return HttpAttempts.run(
        ours,
        (instance, attempt) -> {
          Request routed = to(instance, request);
          HttpAttempts.handOver(attempt, routed.httpMethod().name(), isStreamed(routed));
          Response response = transport.execute(routed, withConnectTimeout(options));
          attempt.end(response.status());
          return response;
        });
  }

  /**
   * Feign's default transport streams a body through {@code HttpURLConnection}, which then neither
   * follows a redirect nor repeats the request. Without a body it does both (JDK-6382788).
   */
  private boolean isStreamed(Request request) {
    return request.length() > 0 && DEFAULT_TRANSPORTS.contains(transport.getClass().getName());
  }

  private static Request.Options withConnectTimeout(Request.Options options) {
    return options.connectTimeoutMillis() == DEFAULT_OPTIONS.connectTimeoutMillis()
        ? new Request.Options(
            HttpAttempts.CONNECT_TIMEOUT,
            Duration.ofMillis(options.readTimeoutMillis()),
            options.isFollowRedirects())
        : options;
  }

  private Request to(ServiceInstance instance, Request request) {
    Request result =
        Request.create(
            request.httpMethod(),
            LoadBalancerUriTools.reconstructURI(instance, URI.create(request.url())).toString(),
            request.headers(),
            request.body(),
            request.charset(),
            request.requestTemplate());
    for (LoadBalancerFeignRequestTransformer transformer : transformers) {
      result = transformer.transformRequest(result, instance);
    }
    return result;
  }
}
