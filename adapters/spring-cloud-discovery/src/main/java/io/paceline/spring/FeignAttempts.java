package io.paceline.spring;

import feign.Client;
import feign.Request;
import feign.Response;
import io.paceline.catalog.selection.CallOutcome;
import java.io.IOException;
import java.net.URI;
import java.util.List;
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
    return HttpAttempts.run(
        chosen,
        new HttpAttempts.Exchange<>() {
          @Override
          public Response send(ServiceInstance instance) throws IOException {
            return transport.execute(to(instance, request), options);
          }

          @Override
          public CallOutcome outcome(Response response) {
            return CallOutcome.ofHttpStatus(response.status());
          }

          /**
           * {@code HttpURLConnection}, Feign's default, silently repeats a POST that has no body to
           * stream if its connection breaks (JDK-6382788). At a killed instance that ends in a
           * connect failure, although the request has arrived.
           */
          @Override
          public boolean mayRetry() {
            return request.httpMethod() != Request.HttpMethod.POST || request.length() > 0;
          }
        });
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
